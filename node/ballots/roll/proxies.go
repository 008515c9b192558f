package roll

import (
	"fmt"

	"pyvnode/node/vault"
)

// givenVote is a cell that says who holds the vote of a row.
type givenVote struct {
	row  int
	cell *cell
}

// findHolders finds out who votes for whom. Whoever holds a vote for somebody else has to be on the list too, and casts
// their own.
func (t *table) findHolders() {
	if len(t.given) == 0 {
		return
	}
	rows := map[string][]int{} // by number, and by name
	for i := range t.rows {
		p := &t.rows[i].Person
		if number := headingKey(p.Number); number != "" {
			rows["number "+number] = append(rows["number "+number], i)
		}
		name := PersonKey(p.Name)
		rows[name] = append(rows[name], i)
	}
	for _, g := range t.given {
		wrong := func(message, hint string) { g.cell.report(true, BadProxy, message, hint) }
		found := rows["number "+headingKey(g.cell.text)]
		if len(found) == 0 {
			found = rows[PersonKey(g.cell.text)]
		}
		switch {
		case t.o.Proxies == 0:
			wrong("nobody can vote for somebody else in this ballot", "leave the column out, or define a ballot with proxies")
		case vault.Fold(g.cell.text) == "" || len(found) == 0:
			wrong("nobody on this list has this name or number, and only voters can vote for somebody else", "write the name or number as it appears in that voter's own line")
		case len(found) > 1:
			wrong("several voters on this list have this name", "write the number of the right one")
		case found[0] == g.row:
			wrong("this voter would vote for themselves", "leave the cell empty")
		default:
			t.rows[g.row].Holder = found[0] + 1
		}
	}
	held := map[int]int{}
	for _, g := range t.given {
		holder := t.rows[g.row].Holder
		if holder == 0 {
			continue
		}
		if other := t.rows[holder-1].Holder; other != 0 {
			g.cell.report(true, BadProxy, fmt.Sprintf("votes cannot be passed on: the voter in line %d has given their own vote to somebody else", t.rows[holder-1].Line), "name a voter who votes in person")
		}
		if held[holder]++; held[holder] > t.o.Proxies {
			g.cell.report(true, BadProxy, fmt.Sprintf("this would be vote %d that one voter holds for others, and this ballot allows %d", held[holder], t.o.Proxies), "name somebody else")
		}
	}
}
