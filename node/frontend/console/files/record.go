package files

import (
	"encoding/json"
	"strings"

	"pyvnode/ledger/notary"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/web"
)

// maxRecordForm allows for a document whose bytes are all percent-encoded.
const maxRecordForm = 4 * notary.MaxDocument

// putRecord stores a private record as the first value of its key, so a form that is sent twice stores one record.
func (h *Handlers) putRecord(x *web.Exchange) error {
	request := intake.PutRequest{
		Kind:     strings.TrimSpace(x.PostFormValue("kind")),
		Key:      strings.TrimSpace(x.PostFormValue("key")),
		JSON:     json.RawMessage(x.PostFormValue("document")),
		Replaces: client.Replacing(),
		To:       x.PostForm["to"],
	}
	if len(request.To) == 0 { // Without recipients, the record would be public.
		own, _ := h.Reader().Own()
		request.To = []string{own.String()}
	}

	x.AllowMoreTime()
	_, err := operations.PutRecord.Run(x.Context(), h.Caller(x), h.Writer(x), request)
	if err != nil && explain.Error(err).Reason == "condition-failed" {
		return problem.Refuse(problem.ClassDisagree, "condition-failed", "choose another key", "a record has this kind and key already")
	}
	if err != nil {
		return err
	}
	return x.Redirect("/files?records=1")
}
