package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strconv"

	"pyvnode/node/base/inflight"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/frontend/web"
)

// ledgerRoutes returns the routes of package client, apart from getting a record.
func (h *Handlers) ledgerRoutes() []web.Route {
	return []web.Route{
		{Pattern: "POST /api/v1/records/batch", MaxBody: operations.PutBatch.Entry.MaxBody, Handle: h.apiPutBatch},
		{Pattern: "POST /api/v1/records/follow", MaxBody: operations.Follow.Entry.MaxBody, ReadOnly: true, Quiet: true, Handle: h.apiFollow},
		{Pattern: "GET /api/v1/history", Query: "kind key after rows", Handle: h.apiHistory},
		{Pattern: "GET /api/v1/state", Query: "kind key prefix party conflicts confirmed after rows", Handle: h.apiState},
		{Pattern: "GET /api/v1/receipts/{ref}", Query: "kind seen", Handle: h.apiReceipt},
		{Pattern: "GET /api/v1/receipts/{origin}/{seq}", Query: "network seen", Handle: h.apiReceipt},
		{Pattern: "GET /api/v1/receipts/{network}/{origin}/{seq}", Query: "seen", Handle: h.apiReceipt},
	}
}

func (h *Handlers) apiPutBatch(x *web.Exchange) error {
	x.AllowMoreTime()
	release, mayWait := web.ReserveWait(x.Context())
	defer release()
	service := h.Node.Ledger(h.Writer(x))
	service.NoWait = !mayWait

	response, err := runWaiting(x.Context(), h, x, service, operations.PutBatch)
	if err != nil {
		return err
	}
	return x.SendJSON(response)
}

func (h *Handlers) apiFollow(x *web.Exchange) error {
	defer web.HoldPoll(x.Context())()
	answer := x.QueueAnswer()
	writer := h.Writer(x)
	answer.ShareAs(append(strconv.AppendBool(nil, writer.MayUseDocuments()), x.WholeBody()...))

	ctx := inflight.WithAnswer(x.Context(), answer)
	page, err := runWaiting(ctx, h, x, h.Node.Ledger(writer), operations.Follow)
	if errors.Is(err, inflight.ErrShared) {
		return x.SendEncodedJSON(http.StatusOK, answer.Shared())
	}
	if err != nil {
		return err
	}
	return x.SendDocuments(page)
}

// runWaiting runs an operation that may wait. It ends the wait when the node stops, so that the caller
// gets an answer and does not delay a restart.
func runWaiting[In, Out any](
	ctx context.Context, h *Handlers, x *web.Exchange, service *ledgerapi.Service, op operations.Operation[*ledgerapi.Service, In, Out],
) (out Out, err error) {
	var in In
	if err := op.Entry.DecodeBytes(h.Caller(x), x.WholeBody(), &in); errors.As(err, new(*problem.RefusedError)) {
		return out, err
	} else if err != nil {
		return out, web.BadBody(err)
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(h.Stopping(), cancel)()

	service.Waiting = x.ReleaseBody
	out, err = op.Run(ctx, h.Caller(x), service, in)
	// The wait is also cancelled if the caller has gone, but then nobody reads this answer.
	if errors.Is(err, context.Canceled) {
		err = problem.ErrStopping
	}
	return out, err
}

func (h *Handlers) apiHistory(x *web.Exchange) error {
	paging, err := x.ReadPaging()
	if err != nil {
		return err
	}
	query := x.URL.Query()
	req := ledgerapi.HistoryRequest{
		Kind:  query.Get("kind"),
		Key:   []byte(query.Get("key")),
		After: paging.After,
		Rows:  paging.Rows,
	}

	x.AllowMoreTime() // the index may have to be built first
	page, err := operations.History.Run(x.Context(), h.Caller(x), h.Node.Ledger(h.Writer(x)), req)
	if err != nil {
		return err
	}
	return x.SendDocuments(page)
}

func (h *Handlers) apiState(x *web.Exchange) error {
	req, err := readStateRequest(x)
	if err != nil {
		return err
	}

	x.AllowMoreTime() // the index may have to be built first
	page, err := operations.State.Run(x.Context(), h.Caller(x), h.Node.Ledger(h.Writer(x)), req)
	if err != nil {
		return err
	}
	return x.SendDocuments(page)
}

func readStateRequest(x *web.Exchange) (req ledgerapi.StateRequest, err error) {
	query := x.URL.Query()
	for _, name := range []string{"key", "party"} { // A missing value must not widen the answer.
		if query.Has(name) && query.Get(name) == "" {
			return req, web.BadRequest("", "%s is empty", name)
		}
	}
	paging, pagingErr := x.ReadPaging()
	conflicts, conflictsErr := readBool(x, "conflicts", false)
	confirmed, confirmedErr := readBool(x, "confirmed", true)

	req = ledgerapi.StateRequest{Kind: query.Get("kind"), After: paging.After, Rows: paging.Rows}
	req.StateFilter = client.StateFilter{
		Key:         query.Get("key"),
		Prefix:      query.Get("prefix"),
		Party:       query.Get("party"),
		Conflicts:   conflicts,
		Unconfirmed: !confirmed,
	}
	return req, cmp.Or(pagingErr, conflictsErr, confirmedErr)
}

// readBool returns a query parameter that is true or false, or a default if it is absent.
func readBool(x *web.Exchange, name string, absent bool) (bool, error) {
	value, err := strconv.ParseBool(cmp.Or(x.URL.Query().Get(name), strconv.FormatBool(absent)))
	if err != nil {
		return false, web.BadRequest("", "%s is neither true nor false", name)
	}
	return value, nil
}

func (h *Handlers) apiReceipt(x *web.Exchange) error {
	ref, err := h.recordReference(x)
	if err != nil {
		return err
	}
	kind, err := h.kindParameter(x)
	if err != nil {
		return err
	}
	seen, err := readBool(x, "seen", false)
	if err != nil {
		return err
	}

	service := h.Node.Ledger(h.Writer(x))
	lookup := ledgerapi.Lookup{Ref: ref, Kind: kind, Seen: seen}
	receipt, err := operations.GetReceipt.Run(x.Context(), h.Caller(x), service, lookup)
	if err != nil {
		return err
	}
	return x.SendJSON(receipt)
}
