package localapi

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/legacy/replicate"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/p2p/netstatus"
)

// NotRunningError reports that no node is running on a data directory, or that it cannot be
// reached.
type NotRunningError struct {
	Data string
	Err  error
}

func (e *NotRunningError) Error() string {
	if datadir.HasPendingJoin(e.Data) { // a node that is waiting to join has no API yet
		return "no node answers on " + e.Data + ": joining a network has failed, and is still pending"
	}
	return "no node runs on " + e.Data
}

// Unwrap returns the underlying error.
func (e *NotRunningError) Unwrap() error { return e.Err }

// Explain implements [problem.Explained].
func (e *NotRunningError) Explain() *problem.Problem {
	p := &problem.Problem{Class: problem.ClassUnreachable, Reason: "not-running", Hint: "start it", ToDo: problem.Do(problem.RunNode, e.Data)}
	if datadir.HasUnfinishedRestore(e.Data) {
		p.Hint = "a restore into this directory has not finished; " + datadir.HintUnfinishedRestore
		p.ToDo = problem.Do(problem.RestoreBackup)
	} else if datadir.IsContradicted(e.Data) {
		p.Hint = datadir.HintContradicted
		p.ToDo = nil
	} else if datadir.HasPendingJoin(e.Data) {
		p.Hint = "a node that was started keeps trying if it can, and logs why it fails. Stop it with Ctrl-C, or with " +
			`"systemctl stop pyvnode" for the service. Creating a network gives up the join. To try now`
		p.ToDo = problem.Do(problem.JoinNetwork)
	} else if _, err := records.OwnGenesis(e.Data); errors.As(err, new(*records.NoLedgerError)) {
		p.Hint = "there is no ledger either: name the node's directory (/var/lib/pyvnode for the service), or set up a new node"
		p.ToDo = problem.Do(problem.OpenConsole)
	}
	return p
}

// NotAnsweringError reports that the node running on a data directory does not respond.
type NotAnsweringError struct {
	Data  string
	After time.Duration
}

func (e *NotAnsweringError) Error() string {
	return fmt.Sprintf("the node that runs on %s has not answered for %v", e.Data, e.After)
}

// Explain implements [problem.Explained].
func (e *NotAnsweringError) Explain() *problem.Problem {
	return &problem.Problem{Class: problem.ClassUnreachable, Reason: "not-answering",
		Hint: "check whether its disk or the machine is overloaded (top, dmesg), and read the end of its log; if it stays unresponsive, restart it, which loses no stored data"}
}

// probeTimeout is the time limit for the liveness probe and for status requests.
const probeTimeout = 5 * time.Second

// Client talks to the node running on a data directory. It is safe for concurrent use.
type Client struct {
	data  string
	where Endpoint
	http  *http.Client
	// refusal fails every request. Dial does not return it, because callers would conclude that no node runs.
	refusal error
}

// NoAccessError reports that this user lacks permission to access a data directory or its node.
type NoAccessError struct {
	Data string
	Err  error
}

func (e *NoAccessError) Error() string {
	return fmt.Sprintf("this user may not use %s or a node running on it: %v", e.Data, e.Err)
}

// Unwrap returns the underlying error.
func (e *NoAccessError) Unwrap() error { return e.Err }

// Explain implements [problem.Explained].
func (e *NoAccessError) Explain() *problem.Problem {
	return &problem.Problem{Class: problem.ClassDenied, Reason: "permission", Hint: "run this as the user who runs the node, or who owns the directory"}
}

func notReached(data string, err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return &NoAccessError{data, err}
	}
	return &NotRunningError{data, err}
}

// hasWriter reports whether a process has a data directory's ledger open for writing. This
// distinguishes a hanging node from another program that silently listens on the port of a killed
// node.
func hasWriter(data string) bool {
	unlock, err := durable.LockDir(filepath.Join(data, store.LedgerDir), true)
	if err == nil {
		_ = unlock() // nothing was written
	}
	return errors.Is(err, durable.ErrLocked)
}

// Dial connects to the node running on a data directory. The error is a [*NotRunningError], a
// [*NotAnsweringError] or a [*NoAccessError].
func Dial(ctx context.Context, data string) (*Client, error) {
	where, err := find(data)
	if err != nil {
		return nil, notReached(data, err)
	}
	probe, err := where.dial(ctx)
	if errors.Is(err, os.ErrDeadlineExceeded) && ctx.Err() == nil && hasWriter(data) {
		return nil, &NotAnsweringError{data, authTimeout}
	}
	if err != nil {
		return nil, notReached(data, err)
	}
	transport := &http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			if now, err := find(data); err == nil { // a port and its token change with each restart
				return now.dial(ctx)
			}
			return where.dial(ctx)
		},
		MaxIdleConnsPerHost: 16,
		MaxConnsPerHost:     32,
	}
	c := &Client{data: data, where: where, http: &http.Client{Transport: transport}}
	if err := errors.Join(probe.Close(), c.probe(ctx)); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// probe returns a [*NotAnsweringError] if the node hangs. Any response counts as alive. It also
// compares the versions; see [RequireVersion].
func (c *Client) probe(ctx context.Context) error {
	ctx, cancel := c.withTimeout(ctx, probeTimeout)
	defer cancel()
	answer, err := c.send(ctx, http.MethodGet, "/v1/levels", nil)
	if err == nil {
		c.refusal = checkVersion(ctx, answer.Header.Get(versionHeader))
		return answer.Body.Close()
	}
	if late := (*NotAnsweringError)(nil); errors.As(err, &late) {
		return late
	}
	return nil // the next request reports any other error
}

// withTimeout returns a context that times out with a [*NotAnsweringError] as its cause.
func (c *Client) withTimeout(ctx context.Context, patience time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, patience, &NotAnsweringError{c.data, patience})
}

// Close closes idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// send sends a request and returns the response, whose body the caller must close. Error responses
// are returned as errors.
func (c *Client) send(ctx context.Context, method, path string, body io.Reader) (*http.Response, error) {
	if c.refusal != nil {
		return nil, c.refusal
	}
	r, err := http.NewRequestWithContext(ctx, method, "http://node"+path, body)
	if err != nil {
		return nil, err
	}
	r.Header.Set(userHeader, journal.SystemUser())
	answer, err := c.http.Do(r)
	if err != nil {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		if inside, ok := errors.AsType[*url.Error](err); ok {
			err = inside.Err
		}
		return nil, fmt.Errorf("%w: %w", problem.ErrConnectionLost, err)
	}
	if answer.StatusCode == http.StatusOK || answer.StatusCode == http.StatusNoContent {
		return answer, nil
	}
	defer func() { _ = answer.Body.Close() }()
	e := new(wireError)
	if err := json.NewDecoder(io.LimitReader(answer.Body, maxBody)).Decode(e); err != nil || e.Message == "" {
		if answer.StatusCode == http.StatusNotFound {
			return nil, errOtherVersion
		}
		return nil, fmt.Errorf("the running node responded with %q to %s", answer.Status, path)
	}
	return nil, e.error()
}

// call performs a non-streaming JSON request.
func (c *Client) call(ctx context.Context, method, path string, in, out any) error {
	ctx, cancel := c.withTimeout(ctx, timeout)
	defer cancel()
	var body io.Reader
	if in != nil {
		raw, err := json.Marshal(in)
		if err != nil {
			return err
		}
		body = bytes.NewReader(raw)
	}
	answer, err := c.send(ctx, method, path, body)
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }()
	if err := json.NewDecoder(answer.Body).Decode(out); err != nil {
		return errNotUnderstood
	}
	return nil
}

// Status returns the node's status.
func (c *Client) Status(ctx context.Context) (*health.Status, error) {
	ctx, cancel := c.withTimeout(ctx, probeTimeout) // short, since status is often requested because something hangs
	defer cancel()
	s := new(health.Status)
	return s, c.call(ctx, http.MethodGet, "/v1/status", nil, s)
}

// Peers returns the node's neighbours, configured ones first.
func (c *Client) Peers(ctx context.Context) (peers []health.Peer, err error) {
	err = c.call(ctx, http.MethodGet, "/v1/peers", nil, &peers)
	return peers, err
}

// Holdings returns the node's "I have / you have" table.
func (c *Client) Holdings(ctx context.Context) (*health.Holdings, error) {
	h := new(health.Holdings)
	return h, c.call(ctx, http.MethodGet, "/v1/holdings", nil, h)
}

// Replication returns the status of replication to original servers, sorted by host.
func (c *Client) Replication(ctx context.Context) (hosts []replicate.HostInfo, err error) {
	err = c.call(ctx, http.MethodGet, "/v1/replication", nil, &hosts)
	return hosts, err
}

// Links returns the node's replication links.
func (c *Client) Links(ctx context.Context) (links []netstatus.LinkInfo, err error) {
	err = c.call(ctx, http.MethodGet, "/v1/links", nil, &links)
	return links, err
}

// Levels returns the log level of each part of the node.
func (c *Client) Levels(ctx context.Context) (levels map[string]string, err error) {
	err = c.call(ctx, http.MethodGet, "/v1/levels", nil, &levels)
	return levels, err
}

// SetLevels sets log levels like [settings.Levels.Set] and returns all levels.
func (c *Client) SetLevels(ctx context.Context, texts ...string) (levels map[string]string, err error) {
	err = c.call(ctx, http.MethodPut, "/v1/levels", texts, &levels)
	return levels, err
}

// Welcome returns the setup link for the node's first administrator, or "" if there already is one.
func (c *Client) Welcome(ctx context.Context) (link string, err error) {
	err = c.call(ctx, http.MethodGet, "/v1/web/welcome", nil, &link)
	return link, err
}

// WebLogin creates a one-time code with which a user can log in to the node's console.
func (c *Client) WebLogin(ctx context.Context, user string) (*health.WebLogin, error) {
	login := new(health.WebLogin)
	if err := c.call(ctx, http.MethodPost, "/v1/web/login", user, login); err != nil {
		return nil, err
	}
	return login, nil
}

// errNotUnderstood indicates a response that this program cannot parse.
var errNotUnderstood = fmt.Errorf("%w: cannot parse its response; it may be a different version of pyvnode", problem.ErrConnectionLost)

// maxLine is the maximum length of a stream line in bytes. An error may contain two entries as
// JSON.
const maxLine = 1 << 20

// readLines decodes JSON lines until visit reports the last one.
func readLines[T any](body io.Reader, visit func(*T) (last bool)) error {
	lines := bufio.NewScanner(body)
	lines.Buffer(make([]byte, 0, 16<<10), maxLine)
	for lines.Scan() {
		line := new(T)
		if err := json.Unmarshal(lines.Bytes(), line); err != nil {
			return errNotUnderstood
		}
		if visit(line) {
			return nil
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("%w: %w", problem.ErrConnectionLost, err)
	}
	return problem.ErrConnectionLost
}

// ImportEntries calls [intake.Importer.ImportEntries] on the running node.
func (c *Client) ImportEntries(ctx context.Context, in io.Reader, progress func(intake.ImportProgress)) (intake.EntrySummary, error) {
	var sum intake.EntrySummary
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answer, err := c.send(ctx, http.MethodPost, "/v1/entries", io.NopCloser(in))
	if err != nil {
		return sum, err
	}
	defer func() { _ = answer.Body.Close() }()
	var failed error
	err = readLines(answer.Body, func(line *importLine) bool {
		if line.End {
			sum, failed = line.Summary, line.Error.error()
		} else if progress != nil {
			progress(line.Progress)
		}
		return line.End
	})
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return sum, errors.Join(failed, err)
}
