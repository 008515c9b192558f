package web

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots/announce/sentence"
)

// standInNames returns a name for each party that the network leaves unnamed. A sole party takes the
// network's name. Otherwise parties are numbered in the order of their keys, so that all nodes agree.
func standInNames(g *ledger.Genesis, named ledger.Parties) ledger.Parties {
	all := slices.SortedFunc(slices.Values(g.Named()), ledger.Origin.Compare)
	taken := slices.Collect(maps.Values(named))

	names := ledger.Parties{}
	number := 0
	for _, o := range all {
		if named[o] != "" {
			continue
		}
		name := ""
		if len(all) == 1 {
			name = g.Name
		}
		for name == "" || slices.Contains(taken, name) {
			number++
			name = "Organisation " + strconv.Itoa(number)
		}
		names[o] = name
	}
	return names
}

// partyNames returns the names of the parties of this network and of earlier ones, and those among
// them that are stand-ins.
func (s *Server) partyNames() (all, standIns ledger.Parties) {
	all = ledger.Parties{}
	maps.Copy(all, s.o.Former)
	maps.Copy(all, s.o.Genesis.Parties)
	if !s.site.StandInNames {
		return all, nil
	}

	standIns = standInNames(s.o.Genesis, all)
	maps.Copy(all, standIns)
	return all, standIns
}

// replaceIDs returns a function that replaces the peer IDs of the given parties in a text with
// their names. It also replaces abbreviated IDs.
func replaceIDs(parties ledger.Parties) func(string) string {
	var pairs []string
	for o, name := range parties {
		pairs = append(pairs, o.String(), name, sentence.ShortID(o.String()), name)
	}
	return strings.NewReplacer(pairs...).Replace
}
