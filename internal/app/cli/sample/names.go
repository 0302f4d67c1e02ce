package sample

import (
	"context"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
)

var locationNames = map[string]string{
	"sanlitun":    "Beijing Sanlitun",
	"jingan":      "Shanghai Jing'an",
	"taikoo":      "Chengdu Taikoo Li",
	"tianjin-dc":  "Tianjin warehouse",
	"web":         "Web shop",
	"marketplace": "Marketplace shop",
	"livestream":  "Livestream shop",
	Boutique:      "Harbin boutique",
}

// staffNames are roles, because the sample describes no people.
var staffNames = map[string]string{
	"lin":  "Beijing associate",
	"mei":  "Shanghai associate",
	"tao":  "Chengdu associate",
	"zhou": "Area manager",
	"an":   "Service agent 1",
	"bo":   "Service agent 2",
}

// nameLocationsAndStaff describes the locations and employees again, now with their names. When the shop opens,
// a new cluster has not reached its feature level yet.
func (s *Shop) nameLocationsAndStaff(ctx context.Context) error {
	level, err := s.cluster.ReadLevel(ctx)
	if err != nil || level < feature.DisplayNames {
		return err
	}
	opened, employed := slices.Clone(locations), slices.Clone(employees)
	if s.progress.Boutique {
		opened = append(opened, boutiqueLocation)
	}
	if s.HasClub() {
		for _, agent := range agents {
			employed = append(employed, describeAgent(agent))
		}
	}
	var batch []plannedEvent
	for _, l := range opened {
		l.Name = locationNames[l.Location]
		batch = append(batch, describeFact("location", l.Location, &l))
	}
	for _, employee := range employed {
		employee.Name = staffNames[employee.Staff]
		batch = append(batch, describeFact("staff", employee.Staff, &employee))
	}
	for i := range batch {
		batch[i].id += "-named"
	}
	if err := s.sendEvents(ctx, batch); err != nil {
		return err
	}
	s.progress.DisplayNames = true
	return nil
}

func describeAgent(id string) event.Staff {
	return event.Staff{Staff: id, Role: "agent", Department: "service", Manager: "zhou"}
}
