package ledgertest

import (
	"math/rand/v2"

	"pyvnode/ledger/record"
)

// Garbler randomly mutates payloads. It deletes fields, adds fields, and replaces values with those
// of other fields or of the wrong type.
type Garbler struct {
	*rand.Rand
	Once int // mutate one in this many payloads

	values []record.Value // seen in earlier payloads
	names  []record.Value
}

// Garble mutates p with probability 1/Once.
func (g *Garbler) Garble(p *record.Dict) {
	for name, value := range p.All() {
		if len(g.values) < 500 {
			g.names, g.values = append(g.names, name), append(g.values, value)
		}
	}
	if len(g.names) == 0 || g.IntN(g.Once) > 0 {
		return
	}
	odd := []record.Value{record.Text(""), record.Text("None"), record.NewInt(-1), record.NewInt(0), record.NewInt(1 << 62), record.Float(0.5), record.Bytes{0},
		record.List{}, record.List{record.Text("a")}, new(record.Dict), new(record.Dict).Set(record.NewInt(1), record.List{record.Tuple{}})}
	for range 1 + g.IntN(3) {
		name := g.names[g.IntN(len(g.names))]
		switch g.IntN(4) {
		case 0, 1:
			p.Delete(name)
		case 2:
			p.Set(name, odd[g.IntN(len(odd))])
		default:
			p.Set(name, g.values[g.IntN(len(g.values))])
		}
	}
}
