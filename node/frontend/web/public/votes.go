package public

import (
	"fmt"
	"iter"
	"strconv"

	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
)

// votesData is what the page "votes" shows: some voters, or the parts of a long list.
type votesData struct {
	*published.Published
	Parts  []listPart
	Voters []published.StoryOf
}

// listPart is a part of the list of voters, with the first and the last ID in it.
type listPart struct {
	From, To    int
	First, Last string
}

// showVotes shows the range FROM-TO of the list of voters, splitting a long range into links to
// shorter ones. It lets voters without JavaScript find their vote without revealing their ID.
func (s *server) showVotes(x *web.Exchange) error {
	p, err := s.pageOf(x)
	if err != nil {
		return err
	}
	from, to, err := s.readRange(x, p.Len())
	if err != nil {
		return err
	}
	data := votesData{Published: p}
	if to-from <= web.MaxRows {
		data.Voters = p.Stories(from, to)
		return x.ShowPage("votes", data)
	}
	for at, end := range splitRange(from, to) {
		data.Parts = append(data.Parts, listPart{at, end, p.ID(at), p.ID(end - 1)})
	}
	return x.ShowPage("votes", data)
}

// readRange reads the requested part of a list from the path: FROM-TO, or all.
func (s *server) readRange(x *web.Exchange, of int) (from, to int, err error) {
	text := x.PathValue("range")
	if text == "all" {
		return 0, of, nil
	}
	if n, err := fmt.Sscanf(text, "%d-%d", &from, &to); n != 2 || err != nil || from < 0 || from >= to || to > of || text != strconv.Itoa(from)+"-"+strconv.Itoa(to) {
		return 0, 0, web.ErrNoPage
	}
	return from, to, nil
}

// splitRange splits a long part of a list into smaller ones.
func splitRange(from, to int) iter.Seq2[int, int] {
	size := max(web.MaxRows, (to-from+web.DefaultRows-1)/web.DefaultRows)
	return func(yield func(int, int) bool) {
		for at := from; at < to; at += size {
			if !yield(at, min(at+size, to)) {
				return
			}
		}
	}
}
