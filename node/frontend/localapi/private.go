package localapi

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"pyvnode/ledger/notary"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// privatePath stores private records, which only the node can make. The body is a list of [privateRequest].
const privatePath = "/v1/private-records"

// maxPrivateBody leaves room for a full batch of the largest documents.
const maxPrivateBody = 2 * client.MaxBatch * notary.MaxDocument

// privateRequest has its document in base64, because encoding it as JSON would change its escapes.
type privateRequest struct {
	intake.PutRequest
	Document []byte `json:"document"`
}

func (s *Server) putPrivate(w http.ResponseWriter, r *http.Request) error {
	var sent []privateRequest
	if err := json.NewDecoder(io.LimitReader(r.Body, maxPrivateBody)).Decode(&sent); err != nil {
		return &requestError{err}
	}
	requests := make([]intake.PutRequest, len(sent))
	for i, one := range sent {
		requests[i] = one.PutRequest
		requests[i].JSON = one.Document
	}

	out, end, err := s.stream(w, r)
	if err != nil {
		return err
	}
	defer end()
	outcomes, err := operations.PutRequests.Run(out.ctx, s.caller(r), s.o.Writer, requests)
	for _, o := range outcomes {
		if err := out.send(lineOf(o)); err != nil {
			return err
		}
	}
	return errors.Join(err, out.send(outcomeLine{End: true, Error: carry(err)}))
}

// putPrivate asks the node to store some requests. It returns once the node has answered.
func (c *Client) putPrivate(ctx context.Context, requests []intake.PutRequest) (outcomes []records.Outcome, err error) {
	sent := make([]privateRequest, len(requests))
	for i, req := range requests {
		sent[i] = privateRequest{Document: req.JSON, PutRequest: req}
		sent[i].JSON = nil
	}
	body, err := json.Marshal(sent)
	if err != nil {
		return nil, fmt.Errorf("encode the records: %w", err)
	}
	// The outcomes of sent records are always awaited.
	answer, err := c.send(context.WithoutCancel(ctx), http.MethodPost, privatePath, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	defer func() { _ = answer.Body.Close() }()

	var failed error
	err = readLines(answer.Body, func(line *outcomeLine) bool {
		if line.End {
			failed = line.Error.error()
		} else {
			outcomes = append(outcomes, line.outcome())
		}
		return line.End
	})
	if len(outcomes) != len(requests) {
		return nil, cmp.Or(failed, err, error(problem.ErrConnectionLost))
	}
	return outcomes, failed
}
