package terminal

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestQRTextDrawsEveryModule(t *testing.T) {
	t.Parallel()
	for _, size := range []int{1, 2, 21} {
		modules := make([][]bool, size)
		for y := range modules {
			modules[y] = make([]bool, size)
			for x := range modules[y] {
				modules[y][x] = (3*y+5*x)%7 < 3
			}
		}
		lines := strings.Split(strings.TrimSuffix(QRText(modules), "\n"), "\n")
		if len(lines) != (size+8+1)/2 {
			t.Fatalf("got %d lines for %d modules, want %d", len(lines), size, (size+8+1)/2)
		}
		for i, line := range lines {
			text, ok := strings.CutPrefix(line, "\x1b[30;107m")
			text, ok2 := strings.CutSuffix(text, "\x1b[0m")
			if !ok || !ok2 || utf8.RuneCountInString(text) != size+8 {
				t.Fatalf("line %d = %q, want %d characters between colour codes", i, line, size+8)
			}
			for j, r := range []rune(text) {
				for k, dark := range map[int]bool{0: r == '█' || r == '▀', 1: r == '█' || r == '▄'} {
					x, y := j-4, 2*i+k-4
					want := x >= 0 && y >= 0 && x < size && y < size && modules[y][x]
					if dark != want {
						t.Fatalf("size %d: module (%d, %d) has dark = %v, want %v", size, x, y, dark, want)
					}
				}
			}
		}
	}
}
