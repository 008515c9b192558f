package explorer

import (
	"pyvnode/node/client"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/frontend/web"
)

// keysData is the data of the page "keys": a page of a kind's keys, with their current values.
type keysData struct {
	Query ledgerapi.StateRequest
	*client.StatePage
}

func (h *Handlers) showKeys(x *web.Exchange) error {
	paging, err := x.ReadPaging()
	if err != nil {
		return err
	}
	q := x.URL.Query()
	req := ledgerapi.StateRequest{Kind: q.Get("kind"), After: paging.After, Rows: paging.Rows}
	req.Prefix = q.Get("key")
	req.Conflicts = q.Has("conflicts")

	page, err := h.readState(x, req)
	if err != nil {
		return err
	}
	return x.ShowPage("keys", keysData{req, page})
}

func (h *Handlers) readState(x *web.Exchange, req ledgerapi.StateRequest) (*client.StatePage, error) {
	x.AllowMoreTime() // the index may have to be built first
	return operations.State.Run(x.Context(), h.Caller(x), h.Node.Ledger(h.Writer(x)), req)
}

// keyData is the data of the page "key": a key's current records, and a page of its history.
type keyData struct {
	Kind, Key string
	Current   []client.Entry
	History   *ledgerapi.HistoryPage
}

func (h *Handlers) showKey(x *web.Exchange) error {
	paging, err := x.ReadPaging()
	if err != nil {
		return err
	}
	q := x.URL.Query()
	data := keyData{Kind: q.Get("kind"), Key: q.Get("key")}
	if data.Key == "" {
		return h.showKeys(x)
	}

	page, err := h.readState(x, ledgerapi.StateRequest{Kind: data.Kind, StateFilter: client.StateFilter{Key: data.Key}})
	if err != nil {
		return err
	}
	if len(page.Rows) > 0 {
		data.Current = page.Rows[0].Current
	}

	req := ledgerapi.HistoryRequest{Kind: data.Kind, Key: []byte(data.Key), After: paging.After, Rows: paging.Rows}
	if data.History, err = operations.History.Run(x.Context(), h.Caller(x), h.Node.Ledger(h.Writer(x)), req); err != nil {
		return err
	}
	return x.ShowPage("key", data)
}
