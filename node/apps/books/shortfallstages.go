package books

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
)

// ShortfallStage is a shortfall as it stood before it deepened. The report of a period that ended by then
// shows the stage instead, so that later spending does not change it.
type ShortfallStage struct {
	Shortfall Shortfall `json:"shortfall"`
	Deepened  book.Date `json:"deepened"` // the day on which more was missing
	// Explanation is that of this stage, or else that of the next stage that has an explanation.
	Explanation string `json:"explanation,omitempty"`
}

// shortfallStages returns the stages of each shortfall, oldest first.
func (v *bookView) shortfallStages(found []report.Shortfall, explanations map[string]string) (all []ShortfallStage) {
	for _, s := range found {
		explanation := explanations[shortfallFinding(v.shortfall(s)).id]
		stages := make([]ShortfallStage, len(s.Lows)-1)
		for i := range slices.Backward(stages) {
			earlier := s
			earlier.Units = s.Lows[i].Units
			earlier.Until = 0
			// A covered shortfall is known only for single days, so each stage ends on its own day.
			if s.Covered {
				earlier.Until = s.Lows[i].Day
			}

			stage := &stages[i]
			stage.Shortfall = v.shortfall(earlier)
			stage.Deepened = s.Lows[i+1].Day
			explanation = cmp.Or(explanations[shortfallFinding(stage.Shortfall).id], explanation)
			stage.Explanation = explanation
		}
		all = append(all, stages...)
	}
	return all
}

// rewindShortfalls replaces each shortfall that deepened after a day with its stage on that day.
func (c *BookCheck) rewindShortfalls(day book.Date) {
	for i, s := range c.Shortfalls {
		at := slices.IndexFunc(c.ShortfallStages, func(stage ShortfallStage) bool {
			return stage.Deepened > day && isSameShortfall(stage.Shortfall, s)
		})
		if at < 0 {
			continue
		}

		stage := c.ShortfallStages[at]
		c.Shortfalls[i] = stage.Shortfall
		if f := shortfallFinding(stage.Shortfall); !f.settled {
			c.Explainable = append(c.Explainable, f.explainable(stage.Explanation))
		}
	}
	c.ShortfallStages = slices.DeleteFunc(c.ShortfallStages, func(stage ShortfallStage) bool { return stage.Deepened > day })
}

func isSameShortfall(a, b Shortfall) bool {
	return a.Kind == b.Kind && a.Of == b.Of && a.Asset == b.Asset && a.Since == b.Since && a.Covered == b.Covered
}
