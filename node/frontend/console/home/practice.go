package home

import (
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/web"
)

// practiceData is the data of the page "practice".
type practiceData struct {
	Possible, Admin bool
	Link            string // empty unless a practice node is running
}

// canPractise reports whether the user could reach a practice node, which listens on this machine only.
func (h *Handlers) canPractise(x *web.Exchange) bool {
	return x.Local() && h.Node.PracticeMeeting() == nil
}

func (h *Handlers) showPractice(x *web.Exchange) (err error) {
	data := practiceData{Possible: h.canPractise(x), Admin: x.HasRole(users.Admin)}
	if data.Possible {
		if data.Link, err = h.Node.PracticeLink(x.Context()); err != nil {
			return err
		}
	}
	return x.ShowPage("practice", data)
}

func (h *Handlers) startPractice(x *web.Exchange) error {
	if !h.canPractise(x) {
		return x.Redirect("/practice")
	}
	x.AllowMoreTime()
	lan := x.PostFormValue("lan") != "" && x.HasRole(users.Admin) // it opens a port
	err := operations.StartPractice.Do(x.Context(), h.Caller(x), "", func(*operations.Note) error { return h.Node.StartPractice(x.Context(), lan) })
	if err != nil {
		return err
	}
	return x.Redirect("/practice")
}

func (h *Handlers) endPractice(x *web.Exchange) error {
	err := operations.EndPractice.Do(x.Context(), h.Caller(x), "", func(*operations.Note) error { return h.Node.EndPractice() })
	if err != nil {
		return err
	}
	return x.Redirect("/")
}
