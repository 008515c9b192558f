package announce

import (
	"cmp"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce/sentence"
)

// Caveat is a warning that accompanies a result.
type Caveat struct {
	// Kind is a value of [ballots.Caveat.Kind].
	Kind string
	Tone sentence.Tone
	// Text says what happened.
	Text []Sentence
	// Details say why it matters. Screens fold them away, and printed pages show them.
	Details []Sentence
}

// Caveats returns each caveat of a tally once, however many questions it concerns. Reversed answers and
// contradicted totals are part of the [Outcome] instead.
func Caveats(t *ballots.Tally) (all []Caveat) {
	dependsSaid := false
	restoresSaid := false
	for _, c := range t.Caveats {
		switch c.Kind {
		case ballots.CaveatReversed:
		case ballots.CaveatDecryption:
			if t.Decryption == election.DecryptionUnproved {
				all = append(all, warn(c, say("unproved"), say("unproved-help")))
			}
		case ballots.CaveatItem:
			all = append(all, warn(c, itemState(t.Item)))
		case ballots.CaveatDepends:
			if !dependsSaid && !t.WithholdsTotals() {
				all = append(all, rollChanges(t))
			}
			dependsSaid = true
		case ballots.CaveatRestored, ballots.CaveatRoll:
			if !restoresSaid {
				all = append(all, Restores(t.Caveats, t.Parties, Zone(t.Definition, t.Item))...)
			}
			restoresSaid = true
		default:
			all = append(all, Of(c, t.Parties, Zone(t.Definition, t.Item)))
		}
	}
	return all
}

// Restores returns one caveat for each party that was restored, with its lost votes and the changes to its
// roll together. It skips caveats of other kinds.
func Restores(caveats []ballots.Caveat, parties ledger.Parties, zone string) (all []Caveat) {
	indexOf := map[ledger.Origin]int{}
	for _, c := range caveats {
		if !ballots.IsRestore(c) {
			continue
		}

		if i, said := indexOf[c.Party]; said && c.Kind == ballots.CaveatRoll {
			all[i].Text = append(all[i].Text, sayGap("roll-cards", c, parties, zone))
			continue
		}
		indexOf[c.Party] = len(all)
		all = append(all, Of(c, parties, zone))
	}
	return all
}

// sayGap returns a sentence about the party and the period of a restore.
func sayGap(key string, c ballots.Caveat, parties ledger.Parties, zone string) Sentence {
	from := sentence.Instant{At: c.From, Zone: zone}
	until := sentence.Instant{At: c.Until, Zone: zone}
	return say(key, "Party", partyName(parties, c.Party), "From", from, "Until", until)
}

// Untranslated returns a warning that has no translation as a caveat.
func Untranslated(text string) Caveat {
	return warn(ballots.Caveat{}, say("untranslated", "Text", text))
}

// Of returns the sentences for a caveat that can be explained without a tally. A caveat of a kind
// that this release does not know keeps its English text.
func Of(c ballots.Caveat, parties ledger.Parties, zone string) Caveat {
	party := partyName(parties, c.Party)
	switch c.Kind {
	case ballots.CaveatAlarm, ballots.CaveatFrozen:
		return Caveat{Kind: c.Kind, Tone: sentence.Bad, Text: []Sentence{say(c.Kind, "Party", party)}}
	case ballots.CaveatNoView, ballots.CaveatNoShut, ballots.CaveatFlags:
		return warn(c, say(c.Kind, "Party", party))
	case ballots.CaveatChallenges, ballots.CaveatLater:
		return warn(c, say(c.Kind, "Count", c.Count))
	case ballots.CaveatRestored:
		return warn(c, sayGap("restored", c, parties, zone))
	case ballots.CaveatRoll:
		return warn(c, say("roll"), sayGap("roll-cards", c, parties, zone))
	case ballots.CaveatLate:
		return warn(c, sentence.Count("late-votes", c.Count, "Party", party), say("late-votes-help"))
	}
	return warn(c, say("untranslated", "Text", c.Text))
}

// partyName returns a party's name or, if it has none, the end of its ID.
func partyName(parties ledger.Parties, party ledger.Origin) string {
	if name := parties[party]; name != "" {
		return name
	}
	return sentence.ShortID(party.String())
}

func warn(c ballots.Caveat, text ...Sentence) Caveat {
	return Caveat{Kind: c.Kind, Tone: sentence.Warning, Text: text}
}

func itemState(item *ballots.ItemFacts) Sentence {
	switch {
	case item.Invalid != "":
		return say("invalid")
	case item.Stopped:
		return say("stopped")
	}
	return say("no-quorum")
}

// rollChanges names the changes to the roll that could have changed an outcome.
func rollChanges(t *ballots.Tally) Caveat {
	c := Caveat{Kind: ballots.CaveatDepends, Tone: sentence.Warning}
	added, replaced := "added", "replaced"
	if t.ItemOf != nil {
		added = "arrived"
	}
	if len(t.Definition.Desks) > 0 {
		replaced = "moved"
	}

	voters := t.ResultOf(0) // every question has the same voters
	name := func(key string, group *election.DocumentTotals) {
		if n := group.Registered.Number; n > 0 {
			c.Text = append(c.Text, sentence.Count(key, int(n)))
		}
	}
	name(added, &voters.Late)
	name(replaced, &voters.Replaced)
	name("contested", &voters.Contested)
	if len(c.Text) == 0 {
		c.Text = append(c.Text, say("roll-changed"))
	}

	c.Details = append(c.Details, say("matters"))
	if affected := affectedByRoll(t); len(affected) > 0 {
		c.Details = append(c.Details, say("matters-for", "Names", sentence.Names(affected)))
	}
	c.Details = append(c.Details, say("rules-decide"))
	return c
}

// affectedByRoll returns the candidates whose outcome could have been different and, if there are
// several questions, the motions.
func affectedByRoll(t *ballots.Tally) (labels []string) {
	for i, q := range t.Definition.Questions {
		switch {
		case t.ResultOf(i).OutcomeDepends == 0:
		case !q.Motion:
			labels = append(labels, q.Labels(t.OutcomeOf(i).Doubtful)...)
		case len(t.Definition.Questions) > 1:
			labels = append(labels, cmp.Or(q.Text, q.ID))
		}
	}
	return labels
}
