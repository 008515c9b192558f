package votes

import (
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/web"
)

// showChecks shows possible duplicates in a ballot, side by side.
func (h *Handlers) showChecks(x *web.Exchange) error {
	b, err := h.Ballots.FromPath(x, "checks")
	if err != nil {
		return err
	}
	return h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		found, err := registry.CheckBallot(x.Context(), r.Elections, ballots.BallotQuestion{Ballot: b.ID.String()}, r.Vault, nil)
		if err != nil {
			return err
		}
		return x.ShowPage("checks", checksData{b, found})
	})
}

// checksData is what the page "checks" shows.
type checksData struct {
	ballotpage.View
	Found *registry.BallotCheck
}

// comparedRow is a field and its value in each of the compared records.
type comparedRow struct {
	Name   string
	Values []string
	Differ bool
}

// Compare returns the compared records row by row, without empty rows.
func (checksData) Compare(f registry.CheckFound) (rows []comparedRow) {
	sides := f.Sides()
	if len(sides) == 0 {
		return nil
	}
	for i, fact := range sides[0] {
		row := comparedRow{Name: fact[0]}
		empty := true
		for _, side := range sides {
			row.Values = append(row.Values, side[i][1])
			empty = empty && side[i][1] == ""
			row.Differ = row.Differ || side[i][1] != fact[1]
		}
		if !empty {
			rows = append(rows, row)
		}
	}
	return rows
}
