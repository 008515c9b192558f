package web_test

import (
	"testing"

	"pyvnode/node/frontend/web"
)

// TestChart draws columns by hand: the highest one fills the drawing, none is higher, and what is small is seen.
func TestChart(t *testing.T) {
	t.Parallel()
	c := &web.Chart{Series: []string{"in", "out"}, Columns: []web.ChartColumn{
		{Month: "Jan", Values: []string{"50.00", "0"}}, {Month: "Feb", Values: []string{"200.00", "0.01"}}, {Month: "Mar", Values: []string{"0"}},
	}}
	for what, of := range map[string][2]string{
		"most":     {c.Most(), "200.00"},
		"ends":     {c.Ends()[0].Month + c.Ends()[1].Month, "JanMar"},
		"box":      {c.ViewBox(), "0 0 30 100"},
		"income":   {c.Path(0), "M0 100v-25h4.5v25zM10 100v-100h4.5v100z"},
		"spending": {c.Path(1), "M14.5 100v-1h4.5v1z"},
	} {
		if of[0] != of[1] {
			t.Errorf("%s: %q, want %q", what, of[0], of[1])
		}
	}
	none := &web.Chart{Columns: []web.ChartColumn{{Month: "Jan", Values: []string{"0"}}}}
	if none.Most() != "" || none.Path(0) != "" {
		t.Errorf("of nothing it draws %q, at most %q", none.Path(0), none.Most())
	}
}
