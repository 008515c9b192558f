package problem

import (
	"fmt"
)

// Tenths returns part/whole in tenths of a percent, rounding halves up. It returns 1000 only if
// part is the whole, and 0 only if part is zero. whole must not be zero.
func Tenths(part, whole int64) int64 {
	tenths := (2000*part + whole) / (2 * whole)
	switch {
	case part < whole && tenths == 1000:
		return 999
	case part > 0 && tenths == 0:
		return 1
	}
	return tenths
}

// Percent formats part/whole as a percentage, such as 66.7 %.
func Percent(part, whole int64) string {
	tenths := Tenths(part, whole)
	return fmt.Sprintf("%d.%d %%", tenths/10, tenths%10)
}
