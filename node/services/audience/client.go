package audience

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"time"

	"pyvnode/ledger/jsonlimit"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// PassParameter carries a pass in a URL. Relays drop the cookies of the polls that they merge.
const PassParameter = "pass"

const (
	maxLoginAnswer = 4 << 10 // bytes
	loginTimeout   = time.Minute
	// A node answers 503 while it generates the file, which takes minutes for a large ledger.
	retryPause, maxRetries = 2 * time.Second, 600
)

// RequestPass logs in at a site with a card for a ballot or, if that is nil, with a member link.
func RequestPass(ctx context.Context, c *http.Client, site string, key ed25519.PrivateKey, ballot *record.ContentID) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	var answer struct {
		Challenge string `json:"challenge"`
		Pass      string `json:"pass"`
	}
	decode := func(body io.Reader) error {
		raw, err := io.ReadAll(io.LimitReader(body, maxLoginAnswer))
		if err != nil {
			return err
		}
		return jsonlimit.Unmarshal(raw, &answer)
	}
	if err := request(ctx, c, http.MethodGet, site+"/api/v1/challenge", nil, decode); err != nil {
		return "", err
	}
	login, err := json.Marshal(NewLogin(answer.Challenge, key, ballot))
	if err != nil {
		return "", err
	}
	err = request(ctx, c, http.MethodPost, site+"/api/v1/passes", login, decode)
	return answer.Pass, err
}

// Download writes the entry file that a site offers to the holder of a member link.
func Download(ctx context.Context, c *http.Client, site string, link ed25519.PrivateKey, to io.Writer) error {
	pass, err := RequestPass(ctx, c, site, link, nil)
	if err != nil {
		return err
	}
	file := site + "/files/chain.entries?" + PassParameter + "=" + url.QueryEscape(pass)
	return request(ctx, c, http.MethodGet, file, nil, func(body io.Reader) error {
		_, err := io.Copy(to, body)
		return err
	})
}

// request passes the body of a successful response to read.
func request(ctx context.Context, c *http.Client, method, target string, body []byte, read func(io.Reader) error) error {
	for retries := 0; ; retries++ {
		r, err := http.NewRequestWithContext(ctx, method, target, bytes.NewReader(body))
		if err != nil {
			return err
		}
		response, err := c.Do(r)
		if err != nil { // unwrapped, because the URL may hold a pass
			return problem.Refuse(problem.ClassUnreachable, "unreachable", "try again, or at another party", "cannot reach %s: %v", r.Host, errors.Unwrap(err))
		}
		if response.StatusCode == http.StatusOK {
			return errors.Join(read(response.Body), response.Body.Close())
		}
		_ = response.Body.Close()
		switch {
		case response.StatusCode == http.StatusForbidden:
			return problem.Refuse(problem.ClassDenied, "denied", "ask your organisation for a current one", "%s does not accept this link or card", r.Host)
		case response.StatusCode == http.StatusBadGateway:
			return problem.Refuse(problem.ClassUnreachable, "unreachable", "try again later, or at another party", "%s cannot serve members at present", r.Host)
		case response.StatusCode != http.StatusServiceUnavailable || retries == maxRetries:
			return problem.Refuse(problem.ClassUnreachable, "unreachable", "check that these are the pages of a private network",
				"%s answers with status %d", r.Host, response.StatusCode)
		}
		select {
		case <-time.After(retryPause):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}
