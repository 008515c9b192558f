package roll

import (
	"slices"

	"github.com/google/uuid"
)

// maxExamples is how many cells a finding shows of a column.
const maxExamples = 3

// askVoterIDs asks for confirmation before publishing a column whose heading suggests voter IDs.
// Such columns may hold membership numbers or login names, which would permanently link people to
// their votes. It does not ask if the caller named the column, or if it holds UUIDs under the
// heading uuid or nuuid.
func (t *table) askVoterIDs() {
	h := t.heading
	at := slices.Index(h.columns, Voter)
	if at < 0 || h.said[at] {
		return
	}
	var examples []string
	random := true
	for i := range t.rows {
		id := t.rows[i].Person.Voter
		if id == "" {
			continue
		}
		if len(examples) < maxExamples {
			examples = append(examples, quoted(id))
		}
		random = random && uuid.Validate(id) == nil
	}
	key := headingKey(h.cells[at])
	holdsUUIDs := random && (key == "uuid" || key == "nuuid")
	if len(examples) == 0 || holdsUUIDs {
		return
	}
	t.add(Finding{Line: h.line, Column: Letter(at), Field: Voter, Asks: true, Reason: Published, Cell: quoted(h.cells[at]), Examples: examples,
		Message: "the contents of this column would be published beside the votes, for ever",
		Hint:    "agree only if it tells nobody who the voters are; otherwise leave the column out, and each voter gets a random number"})
}

// askWeights queries missing weights if votes are weighted.
func (t *table) askWeights() {
	if t.opts.Weighing != ByWeight || !t.heading.has(Weight) {
		return
	}
	at := slices.Index(t.heading.columns, Weight)
	none := len(t.light) >= t.read
	for _, line := range t.light {
		t.add(Finding{Line: line, Column: Letter(at), Field: Weight, Wrong: none, Asks: !none && !t.heading.said[at], Reason: NoWeight,
			Message: "there is no weight, and the vote would count once", Hint: "write the weight; agree only if it is 1"})
	}
}
