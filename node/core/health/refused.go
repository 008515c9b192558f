package health

import (
	"fmt"
	"time"

	"pyvnode/node/base/problem"
)

// NotTaken lists the records from original servers that this node rejected.
type NotTaken struct {
	Total uint64 `json:"total"` // all rejections so far, less records accepted later
	// Last holds up to [MaxNotTaken] rejected records, newest first.
	Last []RefusedRecord `json:"last"`
}

// MaxNotTaken is the number of rejected records that a node remembers.
const MaxNotTaken = 200

// RefusedRecord is a rejected record from an original server.
type RefusedRecord struct {
	Kind   string    `json:"kind"`
	Header string    `json:"header,omitempty"` // as received; empty if it has none
	From   string    `json:"from"`             // address of the server
	Why    string    `json:"why"`
	First  time.Time `json:"first"` // time of the first rejection
	Last   time.Time `json:"last"`
	Times  int       `json:"times"`
}

// Lines summarises the rejections, with one line per server, reason and kind.
func (n *NotTaken) Lines() (lines []string) {
	type why struct{ from, why, kind string }
	count := map[why]int{}
	var order []why
	first := map[why]*RefusedRecord{}
	for i := range n.Last {
		r := &n.Last[i]
		w := why{r.From, r.Why, r.Kind}
		if count[w]++; count[w] == 1 {
			order, first[w] = append(order, w), r
		}
	}
	for _, w := range order {
		r := first[w]
		what := fmt.Sprintf("%s of kind %s from the original server at %s", problem.Plural(count[w], "record", "records"), w.kind, w.from)
		lines = append(lines, fmt.Sprintf("%s, last %s at %s: %s", what, r.Header, r.Last.UTC().Format(onDay+", 15:04:05 UTC"), w.why))
	}
	if more := n.Total - uint64(len(n.Last)); more > 0 {
		lines = append(lines, fmt.Sprintf("and %s before those", problem.Plural(more, "record", "records")))
	}
	return lines
}
