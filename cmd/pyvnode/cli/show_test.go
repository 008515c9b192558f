package cli

import (
	"strings"
	"testing"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/settings"
)

func TestOutputHelpers(t *testing.T) {
	t.Parallel()
	type fruit struct {
		Name string `json:"name"`
		Note string `json:"note,omitempty"`
	}
	table := Table[fruit]{
		Heads:  []string{"KIND", "NAME"},
		Widths: []int{6, 0},
		Row:    func(f fruit) (cells, details []string) { return []string{"fruit", f.Name}, strings.Fields(f.Note) },
	}
	fig := fruit{Name: "fig"}

	tests := []struct {
		name       string
		print      func(*App) error
		text, json string
	}{
		{
			name:  "labels and values",
			print: func(a *App) error { return a.Show(fig, [2]string{"name", fig.Name}) },
			text:  "name  fig\n",
			json:  `{"name":"fig"}` + "\n",
		},
		{
			name:  "one line",
			print: func(a *App) error { return a.Say(fig, "picked a %s", fig.Name) },
			text:  "picked a fig\n",
			json:  `{"name":"fig"}` + "\n",
		},
		{
			name:  "a table with details",
			print: func(a *App) error { return table.Print(a, []fruit{{"plum", "ripe"}, fig}) },
			text:  "KIND    NAME\nfruit   plum\n  ripe\nfruit   fig\n",
			json:  `{"name":"plum","note":"ripe"}` + "\n" + `{"name":"fig"}` + "\n",
		},
		{
			name:  "an empty table",
			print: func(a *App) error { return table.Print(a, nil) },
			text:  "none\n",
			json:  "",
		},
	}
	for _, tt := range tests {
		for format, want := range map[string]string{settings.FormatText: tt.text, settings.FormatJSON: tt.json} {
			var out strings.Builder
			err := tt.print(&App{Terminal: terminal.Terminal{Stdout: &out, Format: format}})
			if err != nil || out.String() != want {
				t.Errorf("%s as %s: got %q, %v; want %q", tt.name, format, out.String(), err, want)
			}
		}
	}
}
