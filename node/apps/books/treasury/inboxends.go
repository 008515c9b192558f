package treasury

import (
	"maps"
	"slices"
	"strings"

	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
)

// answeredLine is a waiting line, with its account's label and its answer.
type answeredLine struct {
	*model.Line
	account string
	answer  model.Answer
}

// pairEnds compares the answers to the two ends of each transfer. It returns the references of the lines
// whose answers contradict each other.
//
// A transfer's row may name a waiting line as its other end. If some row describes that end itself, the name
// is removed, so that each of the two rows is checked against the book, and no third line is used up.
func pairEnds(answers map[string]model.Answer, inbox *Inbox) (disputed map[string]bool) {
	waiting := map[string]bool{}
	transfers := map[int64][]answeredLine{}
	for _, g := range inbox.Groups {
		for _, l := range g.lines {
			waiting[l.Ref] = true
			if a := answers[l.Ref]; a.What == model.AsTransfer {
				transfers[l.Units] = append(transfers[l.Units], answeredLine{l, g.Account, a})
			}
		}
	}

	disputed = map[string]bool{}
	for units, lines := range transfers {
		for _, l := range lines {
			named := l.answer.Settles
			if !waiting[named] {
				continue
			}

			end := answers[named]
			isOtherKind := end.AddsEntries() && end.What != model.AsTransfer && !classify.MayBeDecided(end)
			switch {
			case l.answer.Seen != "" && end.What == model.AsTransfer && haveOtherFunds(l.answer, end):
				disputed[l.Ref], disputed[named] = true, true
			case l.answer.Seen != "" && slices.ContainsFunc(transfers[-units], l.isOtherEndOf):
				answers[l.Ref] = withoutSettles(l.answer)
			case isOtherKind:
				disputed[l.Ref], disputed[named] = true, true
			}
		}
	}
	return disputed
}

// isOtherEndOf reports whether two lines with opposite amounts are answered as one transfer.
func (l answeredLine) isOtherEndOf(other answeredLine) bool {
	sent, received := l, other
	if l.Units > 0 {
		sent, received = other, l
	}
	days := received.Date.Sub(sent.Date)
	nameEachOther := strings.EqualFold(l.answer.Account, other.account) && strings.EqualFold(other.answer.Account, l.account)
	return nameEachOther && -bankfeed.DaysApart <= days && days <= bankfeed.DaysToSend
}

// haveOtherFunds reports whether two answers both name their funds, and name different ones.
func haveOtherFunds(a, b model.Answer) bool {
	fundsOf := func(a model.Answer) map[string]bool {
		funds := map[string]bool{}
		for _, part := range a.Parts() {
			funds[strings.ToLower(part.Fund)] = true
		}
		return funds
	}
	return a.Fund != "" && b.Fund != "" && !maps.Equal(fundsOf(a), fundsOf(b))
}

func withoutSettles(a model.Answer) model.Answer {
	parts := a.Parts()
	for i := range parts {
		parts[i].Settles = ""
	}

	bare := parts[0].And(parts[1:]...)
	if a.IsUnchanged() { // No rule may be learned from this change.
		return bare.Since(bare.Mark())
	}
	return bare
}
