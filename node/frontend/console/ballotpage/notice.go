package ballotpage

import (
	"slices"
	"strings"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce"
	"pyvnode/node/frontend/web"
)

// OwnRestore returns the period in which a restore of this node may have lost votes, or nil.
func (b View) OwnRestore() *ballots.Caveat {
	for _, c := range b.Caveats {
		if c.Kind == ballots.CaveatRestored && c.Party == b.Node {
			return &c
		}
	}
	return nil
}

// NoticeFacts words a ballot's warnings for one box. Restores come first, because they explain the rest,
// and their times are in the ballot's zone.
func (b View) NoticeFacts(warnings []string) []announce.Caveat {
	facts := announce.Restores(b.Caveats, b.Parties, announce.Zone(b.Definition, b.Item))
	for _, text := range warnings {
		isSaid := func(c ballots.Caveat) bool { return ballots.IsRestore(c) && c.Text == text }
		if !slices.ContainsFunc(b.Caveats, isSaid) {
			facts = append(facts, announce.Untranslated(web.Sentence(text)))
		}
	}
	return facts
}

// SplitRestores separates the restores that a step's warnings begin with from the advice that follows
// them, so that a page can describe each restore once.
func (b View) SplitRestores(warnings []string) (restores []announce.Caveat, rest []string) {
	var mentioned []ballots.Caveat
	rest = slices.Clone(warnings)
	for i, text := range warnings {
		for _, c := range b.Caveats {
			if advice, ok := strings.CutPrefix(text, c.Text+". "); ok && ballots.IsRestore(c) {
				mentioned = append(mentioned, c)
				rest[i] = advice
			}
		}
	}
	return announce.Restores(mentioned, b.Parties, announce.Zone(b.Definition, b.Item)), rest
}
