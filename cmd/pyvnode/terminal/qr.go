package terminal

import (
	"strings"
)

// QRText renders a QR code for a terminal, two rows per line, dark on light regardless of the
// terminal's colours.
func QRText(modules [][]bool) string {
	const (
		margin = 4              // quiet zone, in modules
		begin  = "\x1b[30;107m" // black on bright white (ECMA-48, §8.3.117)
		end    = "\x1b[0m\n"
	)
	dark := func(x, y int) bool { return y >= 0 && y < len(modules) && x >= 0 && x < len(modules) && modules[y][x] }
	var b strings.Builder
	for y := -margin; y < len(modules)+margin; y += 2 {
		b.WriteString(begin)
		for x := -margin; x < len(modules)+margin; x++ {
			switch upper, lower := dark(x, y), dark(x, y+1); {
			case upper && lower:
				b.WriteRune('█')
			case upper:
				b.WriteRune('▀')
			case lower:
				b.WriteRune('▄')
			default:
				b.WriteByte(' ')
			}
		}
		b.WriteString(end)
	}
	return b.String()
}
