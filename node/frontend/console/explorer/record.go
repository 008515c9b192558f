package explorer

import (
	"encoding/json"
	"fmt"
	"path"
	"strconv"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/follow"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// recordData is what the page "record" shows: a record, and all entries that contain it.
type recordData struct {
	Ref   string
	Found []foundRecord
}

type foundRecord struct {
	records.Found
	Network  ledger.Hash
	Steps    []records.Checked
	Sound    bool
	Fields   []site.Field
	Vouchers []voucher
	Place    string
}

// voucher is a cosigner, and whether it has confirmed an entry.
type voucher struct {
	Origin  ledger.Origin
	Vouches bool
}

// maxEntriesShown is how many entries a page shows in detail.
const maxEntriesShown = 10

func (h *Handlers) showRecord(x *web.Exchange) error {
	text := x.URL.Query().Get("ref")
	ref, err := records.ParseReference(text)
	if err != nil {
		return &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: err.Error()}
	}
	found, err := h.find(x, ref)
	if err != nil {
		return err
	}
	data := recordData{Ref: text}
	for _, f := range found[:min(len(found), maxEntriesShown)] {
		one := foundRecord{Found: f, Sound: true, Place: f.Origin.String() + "/" + strconv.FormatUint(f.Seq, 10)}
		if one.Steps, err = records.CheckFound(x.Context(), h.ShownReader(), &f); err != nil {
			return err
		}
		for _, s := range one.Steps {
			one.Sound = one.Sound && s.OK
		}
		if f.Private == "" {
			one.Fields = payloadFields(f.Record)
		}
		g := h.GenesisOf(x, f.Ended)
		one.Network = g.Network()
		if f.Ended.IsZero() && !f.Disputed { // the node tracks vouchers only for these
			vouch := h.Node.Vouchers(f.Origin, f.Seq)
			for _, o := range g.Cosigners {
				one.Vouchers = append(one.Vouchers, voucher{o, vouch[o]})
			}
		}
		data.Found = append(data.Found, one)
	}
	return x.ShowPage("record", data)
}

// find returns the records that a reference names, with the private documents that the user may read. It begins in the
// network that the query names, or in the current one.
func (h *Handlers) find(x *web.Exchange, ref records.Reference) ([]records.Found, error) {
	network, _ := ledger.ParseHash(x.URL.Query().Get("network")) // zero if there is none
	found, err := h.ShownReader().InNetwork(x.Context(), network).Find(x.Context(), ref, "")
	if err != nil {
		return nil, err
	}
	return found, follow.RevealFound(x.Context(), h.Node.Ledger(h.Writer(x)).Documents.Document, found)
}

// payloadFields returns the fields of a payload in their order. Values other than text are JSON.
func payloadFields(raw json.RawMessage) (fields []site.Field) {
	var record struct{ PayLoad json.RawMessage }
	if err := json.Unmarshal(raw, &record); err != nil {
		return []site.Field{{Value: string(raw)}}
	}
	dec := json.NewDecoder(strings.NewReader(string(record.PayLoad)))
	if t, err := dec.Token(); err != nil || t != json.Delim('{') {
		return []site.Field{{Value: string(record.PayLoad)}}
	}
	for dec.More() {
		name, err := dec.Token()
		var value json.RawMessage
		if err == nil {
			err = dec.Decode(&value)
		}
		key, ok := name.(string)
		if err != nil || !ok {
			return []site.Field{{Value: string(record.PayLoad)}}
		}
		var text string
		if json.Unmarshal(value, &text) != nil {
			text = string(value)
		}
		fields = append(fields, site.Field{Name: key, Value: text})
	}
	return fields
}

// sendRecord answers with a record as a file: ?form=packed for the original bytes, otherwise JSON.
func (h *Handlers) sendRecord(x *web.Exchange) error {
	ref, err := records.ParseReference(x.URL.Query().Get("ref"))
	if err != nil || ref.Place == nil {
		return &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: "ref is not the place of an entry"}
	}
	found, err := h.find(x, ref)
	if err != nil {
		return err
	}

	f := found[0]
	if x.URL.Query().Get("form") == "packed" {
		return x.SendFile(f.Header.String()+".record", "application/octet-stream", f.Packed)
	}
	raw, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return err
	}
	return x.SendFile(f.Header.String()+".json", "application/json", append(raw, '\n'))
}

// sendReceipt answers with a receipt of an entry, which proves to anybody that it is in the ledger. It is the API's
// receipt, so that it has the document of a private record too.
func (h *Handlers) sendReceipt(x *web.Exchange) error {
	ref, err := records.ParseReference(path.Join(x.PathValue("network"), x.PathValue("origin"), x.PathValue("seq")))
	if err != nil {
		return fmt.Errorf("%w: %w", store.ErrNotFound, err)
	}
	receipt, err := operations.GetReceipt.Run(x.Context(), h.Caller(x), h.Node.Ledger(h.Writer(x)), ledgerapi.Lookup{Ref: ref})
	if err != nil {
		return err
	}
	if receipt.Content == "" {
		return x.SendFile("record.receipt", "text/plain; charset=utf-8", []byte(receipt.Text))
	}
	x.SetFileHeaders("record.receipt", "application/json")
	return x.SendJSON(receipt)
}
