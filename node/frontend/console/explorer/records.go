package explorer

import (
	"fmt"
	"html/template"
	"net/url"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/console/feed"
	"pyvnode/node/frontend/web"
)

// recordsData is what the page "records" shows.
type recordsData struct {
	Ref     string // as it was typed
	Problem *problem.Problem
	Kind    string // the kind to show; empty for all
	Kinds   []health.KindInfo
	Found   *feed.Rows[records.Listed]
	Next    string // where the next page begins; empty at the end
}

// MayHaveKeys reports whether the page shows one kind that programs write.
func (d recordsData) MayHaveKeys() bool {
	return ledger.CheckKind(d.Kind) == nil && !document.IsBuiltIn(d.Kind)
}

func (h *Handlers) showRecords(x *web.Exchange) error {
	q := x.URL.Query()
	data := recordsData{Ref: strings.TrimSpace(q.Get("ref")), Kind: q.Get("kind")}
	if data.Ref != "" {
		ref, err := records.ParseReference(data.Ref)
		if err == nil {
			var p records.Presence
			if p, err = h.ShownReader().Have(x.Context(), ref, ""); err == nil && p.Held {
				return x.Redirect("/record?ref=" + url.QueryEscape(data.Ref))
			}
		}
		data.Problem = &problem.Problem{Message: x.Text("records.missing"), Hint: x.Text("records.missing-hint")}
		if err != nil {
			data.Problem = explain.Error(err)
		}
	}
	p, err := x.ReadPaging()
	if err != nil {
		return err
	}
	r := h.ShownReader()
	if data.Kinds, _, err = r.Kinds(x.Context(), web.MaxRows); err != nil {
		return err
	}
	data.Found = &feed.Rows[records.Listed]{}
	data.Found.Rows, data.Next, err = r.Page(x.Context(), records.Paged{Kind: data.Kind, After: p.After, Rows: p.Rows})
	if err != nil {
		return err
	}
	return x.ShowPage("records", data)
}

// StandingText renders an entry's confirmation state for a table cell.
func StandingText(s *records.Standing) (template.HTML, error) {
	switch {
	case s.State == records.Confirmed:
		return web.StateText(health.Good, s.State)
	case s.Counting:
		return web.StateText(health.None, "not yet known")
	case s.Lapsed:
		return web.StateText(health.Warn, "confirmed before")
	}
	return web.StateText(health.None, fmt.Sprintf("%s, %d of %d", s.State, s.Backers, s.Cosigners))
}
