package metrics

import "testing"

func TestCountStatements(t *testing.T) {
	t.Parallel()
	registry := New("v1")
	count := registry.CountStatements()
	count("", true)
	count("", false)
	count("busy", false)
	count("busy", false)
	families, err := registry.all.Gather()
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]float64{}
	for _, f := range families {
		if f.GetName() != "pyvnode_cast_statements_total" {
			continue
		}
		for _, m := range f.GetMetric() {
			got[m.GetLabel()[0].GetValue()] = m.GetCounter().GetValue()
		}
	}
	if len(got) != 3 || got["stored"] != 1 || got["held"] != 1 || got["busy"] != 2 {
		t.Errorf("counted %v", got)
	}
}
