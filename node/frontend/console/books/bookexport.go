package books

import (
	"bytes"
	"net/http"
	"time"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

func periodOf(x *web.Exchange) books.Period {
	return books.Period{Since: x.FormValue("since"), Until: x.FormValue("until")}
}

// withAllNames is like WithNames, but asks for the passphrase if there is a vault.
func (h *Handlers) withAllNames(x *web.Exchange, do func(*treasury.Treasury) error) error {
	if vault.Exists(h.Data) {
		return h.Treasuries.WithVault(x, do)
	}
	return h.Treasuries.WithNames(x, do)
}

// sendBookJournal exports a book, by default in hledger's format. With ?names= it has private details.
func (h *Handlers) sendBookJournal(x *web.Exchange) (err error) {
	var all bytes.Buffer
	q := x.URL.Query()
	ask := books.ExportQuestion{BookQuestion: books.BookQuestion{Book: x.PathValue("book")}, Period: periodOf(x), As: q.Get("as"), Category: q.Get("category"), Prefix: q.Get("prefix"), Organisation: q.Get("organisation")}
	collect := func(part string) error {
		all.WriteString(part)
		return nil
	}
	if q.Get("names") == "" {
		err = h.Books(x).Export(x.Context(), ask, nil, collect)
	} else {
		err = h.withAllNames(x, func(t *treasury.Treasury) error {
			return bookops.ExportNamedBook.Each(x.Context(), h.Caller(x), t, ask, collect)
		})
	}
	if err != nil {
		return err
	}
	switch ask.As {
	case books.AsTable:
		return x.SendFile("ledger.csv", "text/csv; charset=utf-8", all.Bytes())
	case books.AsGrantsCSV:
		return x.SendFile("grants.csv", "text/csv; charset=utf-8", all.Bytes())
	case books.AsGrants:
		return x.SendFile("grants.json", "application/json", all.Bytes())
	case books.AsBeancount:
		return x.SendFile("book.beancount", "text/plain; charset=utf-8", all.Bytes())
	}
	return x.SendFile("book.journal", "text/plain; charset=utf-8", all.Bytes())
}

// sendAuditPack streams an audit pack, which is too large for memory and too private for the disk.
func (h *Handlers) sendAuditPack(x *web.Exchange) error {
	b, err := h.Treasuries.Load(x, "export")
	if err != nil {
		return err
	}
	to := &site.LazyResponse{Exchange: x, Begin: func() { x.SetFileHeaders("audit-pack.zip", "application/zip") }}
	err = h.withAllNames(x, func(t *treasury.Treasury) error {
		return bookops.WriteAuditPack.Do(x.Context(), h.Caller(x), t, bookops.AuditPack{Book: b.ID.String(), Period: periodOf(x), Ledger: h.Reader(), To: to})
	})
	if err != nil && to.Started {
		h.Log.Warn("an audit pack was cut off", x.LogAttr(), "error", err)
		return http.NewResponseController(x.Answer).SetWriteDeadline(time.Now()) // so that the download fails
	}
	return err
}
