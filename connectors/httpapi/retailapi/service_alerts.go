package retailapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/operators"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
)

// ContactAlert is an alert that a contact has raised for its agent.
type ContactAlert struct {
	ID      string         `json:"id"`                             // the alert's id
	State   string         `json:"state" enum:"open,acknowledged"` // how far the alert has been handled
	Action  string         `json:"action"`
	Message string         `json:"message"` // the alert as a human-readable sentence
	SKU     string         `json:"sku,omitempty" doc:"the product to offer, for example for an exchange"`
	Places  []ContactPlace `json:"places" nullable:"false" doc:"locations where the product was in stock, the best first"`
}

// ContactPlace is a place that has a product.
type ContactPlace struct {
	Location string `json:"location"`
	Metres   int64  `json:"distance_m,omitempty" doc:"absent if coordinates are unknown"`
}

// searchedAlerts is how many of the newest alerts of one agent about one customer are searched.
const searchedAlerts = 20

func (a *serviceAPI) listAlerts(ctx context.Context, served *servedContact, person *customer.View) ([]ContactAlert, error) {
	alerts := []ContactAlert{}
	if served.Agent == "" || !a.hasAlerts {
		return alerts, nil
	}
	page, err := a.Stages.ReadPage(ctx, connectors.PageQuestion{List: "alerts", Limit: searchedAlerts, Consistency: connectors.Linearizable,
		Filters: map[string][]string{
			operators.FilterCustomer: append([]string{person.Profile.Customer}, person.Aliases...),
			"staff":                  {served.Agent},
			"state":                  {action.StateOpen, action.StateAcknowledged},
		}})
	if err != nil {
		return nil, err
	}
	for _, item := range page.Items {
		listed, isShipped := item.(*action.AlertItem)
		if !isShipped {
			continue
		}
		alert, err := a.findAlertOf(ctx, served, listed.ID)
		if err != nil {
			return nil, err
		}
		if alert != nil {
			alerts = append(alerts, describeContactAlert(alert, listed.State))
		}
	}
	return alerts, nil
}

// findAlertOf returns an alert if a contact has raised it for its present agent, and otherwise nil.
func (a *serviceAPI) findAlertOf(ctx context.Context, served *servedContact, id string) (*action.Alert, error) {
	if served.Agent == "" || !a.hasAlerts {
		return nil, nil
	}
	answer, _, err := findAlert(ctx, a.Stages, id, connectors.Linearizable)
	if errors.Is(err, connectors.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, problem.Of("alert", err)
	}
	alert, isShipped := answer.(*action.Alert)
	if !isShipped || alert.Offer.To.Staff != served.Agent {
		return nil, nil
	}
	if cause := &alert.Trigger; cause.Kind != event.FactServiceContacted || cmp.Or(cause.Case, cause.ID) != served.name {
		return nil, nil
	}
	return alert, nil
}

func describeContactAlert(alert *action.Alert, state string) ContactAlert {
	offer := &alert.Offer
	shown := ContactAlert{ID: alert.ID, State: state, Action: offer.Action, Message: offer.Message, SKU: offer.Facts.SKU, Places: []ContactPlace{}}
	if offer.Facts.StockHere > 0 && alert.Trigger.Location != "" {
		shown.Places = append(shown.Places, ContactPlace{Location: alert.Trigger.Location})
	}
	for _, pool := range offer.Facts.Elsewhere {
		if !slices.ContainsFunc(shown.Places, func(p ContactPlace) bool { return p.Location == pool.Location }) {
			shown.Places = append(shown.Places, ContactPlace{Location: pool.Location, Metres: pool.Metres})
		}
	}
	return shown
}

// ContactAcknowledgement names the alert that somebody takes on.
type ContactAcknowledgement struct {
	Alert string `json:"alert" minLength:"1" maxLength:"200" doc:"the id of one of the contact's alerts"`
}

type acknowledgeInput struct {
	ContactInput
	WriteInput
	Body ContactAcknowledgement
}

func (a *serviceAPI) acknowledgeAlert(ctx context.Context, in *acknowledgeInput) (*outcomeResponse, error) {
	served, err := a.requireServedContact(ctx, in.ContactInput)
	if err != nil {
		return nil, err
	}
	alert, err := a.findAlertOf(ctx, served, in.Body.Alert)
	if err != nil {
		return nil, err
	}
	if alert == nil {
		return nil, problem.New(http.StatusNotFound, problem.CodeNotFound,
			"no alert with this id was sent to the contact's agent about this contact")
	}
	acknowledged := &event.AlertAcknowledged{Alert: alert.ID, Staff: access.CallerOf(ctx).Staff}
	return a.submitWrite(ctx, serviceWrite{request: in, eventType: "alert.acknowledged", payload: acknowledged})
}
