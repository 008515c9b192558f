package localapi

import (
	"context"
	"net/http"

	"pyvnode/node/core/operations"
)

const onlyCopyPath = "/v1/only-copy"

// ConfirmOnlyCopy lets the node write although no peer has answered since it started.
func (c *Client) ConfirmOnlyCopy(ctx context.Context, in operations.OnlyCopy) error {
	return c.call(ctx, http.MethodPost, onlyCopyPath, in, new(struct{}))
}

func (s *Server) confirmOnlyCopy(w http.ResponseWriter, r *http.Request) error {
	var in operations.OnlyCopy
	if err := readJSON(w, r, maxBody, &in); err != nil {
		return err
	}
	if err := operations.ConfirmOnlyCopy.Do(r.Context(), s.caller(r), s.o.ConfirmOnlyCopy, in); err != nil {
		return err
	}
	return reply(w, struct{}{})
}
