package site

import (
	"strings"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/web"
)

// KeptCopy is the last ledger that an observer copied before a change of parties. The pages of records,
// votes and books show it until the final ledger has arrived. It is read-only.
type KeptCopy struct {
	Reader    *records.Reader
	Elections *ballots.Office
	Books     *books.Local
}

// ShownReader returns the reader of the records that pages show: the [KeptCopy], if there is one.
func (s *Site) ShownReader() *records.Reader {
	if s.apps.Kept != nil {
		return s.apps.Kept.Reader
	}
	return s.Reader()
}

// showsKeptCopy reports whether a request is answered from the [KeptCopy]. Programs always get the
// current network, with a mark that an earlier ledger is missing.
func (s *Site) showsKeptCopy(x *web.Exchange) bool {
	return s.apps.Kept != nil && !strings.HasPrefix(x.URL.Path, "/api/v1/")
}
