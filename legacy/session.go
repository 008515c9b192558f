package legacy

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"log/slog"
	"net/netip"
	"path"
	"strconv"
	"strings"
	"time"

	"pyvnode/ledger/record"
	"pyvnode/legacy/wire"
)

// state is a session's authentication state (docs/design/original-protocol.md §5).
type state int

const (
	stateInitial  state = 0
	statePassword state = 5
	stateProven   state = 6
)

// session holds the state of a connection between commands. It is owned by the connection's
// goroutine.
type session struct {
	server *Server
	log    *slog.Logger
	id     string // connection ID
	from   netip.Addr

	key     wire.SessionKey // "" until `sess`
	offered *wire.PrivateKey
	timeout time.Duration // 0 unless the options or `tout` set it
	chunk   int           // frame size for downloads
	copying bool          // see [CopyArgument]

	state     state
	candidate string // the name given to `user`
	account   User   // valid from statePassword on
	failures  int    // failed `pass` and `twofa` attempts on this connection

	home *home        // the user's directory, opened on first use
	cwd  string       // relative to home; "." at the top
	part *pendingFile // the upload started by `file`

	// watch returns a context that is cancelled when the client disconnects. Long-running commands
	// use it.
	watch func(context.Context) (watched context.Context, stop context.CancelFunc)
}

func (s *Server) newSession(id string, from netip.Addr) *session {
	return &session{
		server: s, log: s.log.With("connection", id, "from", from), id: id, from: from,
		timeout: s.options.Timeout, chunk: defaultChunk, cwd: ".", watch: context.WithCancel,
	}
}

// reset logs the session out and discards any unfinished upload.
func (s *session) reset() {
	s.abandonUpload()
	if s.home != nil {
		s.home.release()
		s.home = nil
	}
	s.state, s.account, s.candidate, s.cwd = stateInitial, User{}, "", "."
}

const internalError = "internal error, see the server's log"

// internal logs err and returns a generic error reply that reveals nothing to the client, unless
// err is a [*RefusedError].
func (s *session) internal(what string, err error) reply {
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		return failed(refused.Reason)
	}
	s.log.Error("a command failed", "part", what, "error", err)
	return failed(internalError)
}

func (s *session) ver(context.Context, request) reply    { return ok(Version, s.server.site.id, s.id) }
func (s *session) siteID(context.Context, request) reply { return ok(s.server.site.id, s.id) }
func (s *session) hello(context.Context, request) reply {
	return ok("Hello", s.server.site.id, s.id)
}

func (s *session) quit(context.Context, request) reply {
	r := ok("Bye", s.id)
	r.end = true
	return r
}

func (s *session) dmode(context.Context, request) reply {
	if s.server.options.Production {
		return ok("0")
	}
	return ok("1")
}

// idleTimeout returns how long the client may take to send its next command.
func (s *session) idleTimeout() time.Duration {
	switch {
	case s.timeout > 0:
		return s.timeout
	case s.state >= statePassword:
		return LoggedInTimeout
	}
	return DefaultTimeout
}

// tout shows or sets the idle timeout. The reply is a list inside a tuple.
func (s *session) tout(_ context.Context, in request) reply {
	answer := func(words ...any) reply { return reply{value: record.Tuple{list("OK", words...)}} }
	if !in.has(0) {
		return answer("Current timeout", strconv.Itoa(int(s.idleTimeout()/time.Second)))
	}
	n, isInteger := Integer(in.args[0])
	if !isInteger {
		return answer("Timeout value must be an integer", in.args[0])
	}
	if limit := int64(maxTimeout / time.Second); n < 1 || n > limit {
		return refuse("Timeout must be between 1 and "+strconv.FormatInt(limit, 10)+" seconds.", strconv.FormatInt(n, 10))
	}
	s.timeout = time.Duration(n) * time.Second
	return answer("Timeout set to ", strconv.FormatInt(n, 10))
}

// throt shows whether the throttle is on. Administrators can also set it.
func (s *session) throt(ctx context.Context, in request) reply {
	words := map[bool]string{true: "ON", false: "OFF"}
	if !in.has(0) {
		return ok("Throttle is", words[s.server.throttle.on()])
	}
	if !s.account.Is(Administrator) {
		return refuse("Only admin can control throttle")
	}
	on, isSwitch := map[string]bool{"on": true, "ON": true, "off": false, "OFF": false}[in.text(0)]
	if !isSwitch {
		return refuse("Must specify 'on' or 'off'", in.name)
	}
	err := s.server.options.Audit(ctx, "throttle turned "+strings.ToLower(words[on]), "", func() error {
		s.server.throttle.set(on)
		return nil
	})
	if err != nil {
		return s.internal("throttle", err)
	}
	s.log.Info("throttle", "on", on, "user", s.account.Name)
	return ok("Throttle turned " + words[on])
}

// akey returns a public key with which the client encrypts a session key (docs/design/original-protocol.md
// §4).
func (s *session) akey(context.Context, request) reply {
	s.offered = s.server.site.keys.Pick()
	public := s.offered.Public().Text()
	return ok(hexSum(public), public)
}

// sess installs the session key, which the client encrypted with the last key offered. The reply
// still uses the previous session key.
func (s *session) sess(_ context.Context, in request) reply {
	if !in.has(2) {
		return refuse("Not enough arguments for session.")
	}
	keySum, sum, message := in.text(0), in.text(1), in.text(2)
	if hexSum(message) != sum {
		return refuse("session key damaged on transport.")
	}
	if s.offered == nil { // the client may have a key from another connection
		s.offered = s.server.site.keys.Pick()
	}
	plain, err := s.offered.Decrypt(message)
	if err != nil || hexSum(string(plain)) != keySum {
		return refuse("session key damaged on decoding.")
	}
	key, err := wire.ParseSessionKey(plain)
	if err != nil {
		return refuse("not a usable session key.")
	}
	r := ok("Session estabilished.")
	r.key = key
	return r
}

func hexSum(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// buff sets the frame size for downloads. As in the original, the reply always reports the default
// size.
func (s *session) buff(_ context.Context, in request) reply {
	n, isInteger := Integer(in.args[0])
	if !isInteger {
		return failed("the size of a buffer is a number")
	}
	if n >= 1 && n <= maxChunk {
		s.chunk = min(int(n), wire.MaxFrame)
	}
	return ok("Buffer set to:", defaultChunk)
}

func (s *session) pwd(context.Context, request) reply { return ok(path.Join("/", s.cwd)) }
