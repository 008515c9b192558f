package localapi

import (
	"context"
	"net/http"

	"pyvnode/node/core/operations"
)

const onlyCopyPath = "/v1/only-copy"

// ConfirmOnlyCopy lets the node write although no peer has answered since it started.
func (c *Client) ConfirmOnlyCopy(ctx context.Context) error {
	return c.call(ctx, http.MethodPost, onlyCopyPath, nil, new(struct{}))
}

func (s *Server) confirmOnlyCopy(w http.ResponseWriter, r *http.Request) error {
	if err := operations.ConfirmOnlyCopy.Do(r.Context(), s.caller(r), s.o.ConfirmOnlyCopy, operations.None{}); err != nil {
		return err
	}
	return reply(w, struct{}{})
}
