package journal

import "anabranch.dev/state"

// Area is the destination of an order, rounded to about a kilometre so that the journal has no address. Reports derive
// the city tier of an online sale from it. The upper half is the latitude and the lower half the longitude, both in
// hundredths of a degree. 0 means that the destination is unknown.
type Area uint32

const areaGrid = state.One / 100

// NewArea returns the area of some coordinates.
func NewArea(lat, lon state.Decimal) Area {
	return Area(roundToGrid(lat))<<16 | Area(roundToGrid(lon))
}

func roundToGrid(degrees state.Decimal) uint16 {
	if degrees < 0 {
		return uint16((degrees - areaGrid/2) / areaGrid)
	}
	return uint16((degrees + areaGrid/2) / areaGrid)
}

// Centre returns the coordinates of the area.
func (a Area) Centre() (lat, lon state.Decimal) {
	return state.Decimal(int16(a>>16)) * areaGrid, state.Decimal(int16(a)) * areaGrid
}
