package roll

import (
	"fmt"

	"pyvnode/ledger/election"
	"pyvnode/node/base/vault"
)

// givenVote is a cell that names a row's proxy holder.
type givenVote struct {
	row  int
	cell *cell
}

// findHolders resolves and validates the proxy holders, who must be on the list too.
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
		name := vault.PersonKey(p.Name)
		rows[name] = append(rows[name], i)
	}
	for _, g := range t.given {
		found := rows["number "+headingKey(g.cell.text)]
		if len(found) == 0 {
			found = rows[vault.PersonKey(g.cell.text)]
		}
		grant := election.ProxyGrant{
			Limit:         t.opts.Proxies,
			HolderUnknown: vault.Fold(g.cell.text) == "" || len(found) == 0,
		}
		grant.Self = !grant.HolderUnknown && len(found) == 1 && found[0] == g.row
		switch faults := grant.Faults(); {
		case len(faults) > 0:
			g.report(faults[0], grant, 0)
		case len(found) > 1:
			g.cell.report(true, BadProxy, "several voters on this list have this name", "write the number of the right one")
		default:
			t.rows[g.row].Holder = found[0] + 1
		}
	}
	// Chains and limits can be checked only once all holders are known. A chain is reported in the
	// row that names the represented voter.
	held := map[int]int{}
	for _, g := range t.given {
		n := t.rows[g.row].Holder
		if n == 0 {
			continue
		}
		holder := &t.rows[n-1]
		grant := election.ProxyGrant{Limit: t.opts.Proxies, HolderRepresented: holder.Holder != 0, HolderHolds: held[n]}
		for _, fault := range grant.Faults() {
			g.report(fault, grant, holder.Line)
		}
		held[n]++
	}
}

// report adds the finding for a fault of the proxy.
func (g givenVote) report(fault election.ProxyFault, grant election.ProxyGrant, holderLine int) {
	wrong := func(message, hint string) { g.cell.report(true, BadProxy, message, hint) }
	switch fault {
	case election.ProxyNotAllowed:
		wrong("nobody can vote for somebody else in this ballot", "leave the column out, or define a ballot with proxies")
	case election.ProxyToUnknownVoter:
		wrong("nobody on this list has this name or number, and only voters can vote for somebody else",
			"write the name or number as it appears in that voter's own line")
	case election.ProxyToSelf:
		wrong("this voter would vote for themselves", "leave the cell empty")
	case election.ProxyToRepresentedVoter:
		wrong(fmt.Sprintf("votes cannot be passed on: the voter in line %d has given their own vote to somebody else", holderLine),
			"name a voter who votes in person")
	case election.ProxyOverLimit:
		wrong(fmt.Sprintf("this would be vote %d that one voter holds for others, and this ballot allows %d", grant.HolderHolds+1, grant.Limit),
			"name somebody else")
	case election.ProxyTooLate, election.ProxyFromHolder: // findHolders does not supply these facts
	}
}
