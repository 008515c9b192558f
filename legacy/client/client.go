// Package client implements a client for the original protocol (docs/design/original-protocol.md). It
// works with original servers and with a node's adapter.
//
// [Dial] returns a [Conn], which sends one command at a time. [Conn.Call] returns any reply, while
// [Conn.Do] turns a reply other than OK into a [*RefusedError]. [Conn.StartSession] enables the
// protocol's weak encryption, and [Conn.Login] logs in. [Conn.Upload] and [Conn.Download], in
// files.go, transfer files.
//
// Servers may be hostile: replies are bounded, every exchange has a timeout ([Options]), and errors
// never contain passwords. An interrupted exchange closes the connection, because its protocol
// state is then unknown.
package client

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"time"
	"unicode"

	"pyvnode/ledger/record"
	"pyvnode/legacy/wire"
)

// DefaultPort is the original server's port (docs/design/original-protocol.md §5).
const DefaultPort = 6666

// DefaultTimeout is the default time limit for an exchange. It allows for the original's throttle,
// which can delay a new connection by 3 s.
const DefaultTimeout = 30 * time.Second

// ErrReply indicates a reply that violates the protocol.
var ErrReply = errors.New("not a reply of the original protocol")

// A RefusedError is a reply other than OK.
type RefusedError struct {
	Command string       // the name only, since arguments may be secret
	Reply   record.Value // the complete reply, including the leading "ERR"
}

func (e *RefusedError) Error() string {
	return fmt.Sprintf("the server refused %s: %s", e.Command, e.Text())
}

// Text returns the reply as one line, without the "ERR" and truncated for display.
func (e *RefusedError) Text() string { return replyText(e.Reply) }

// Options configure a connection. The zero value is valid.
type Options struct {
	// Timeout limits dialling, each exchange, and each frame of a file transfer. Zero means
	// [DefaultTimeout].
	Timeout time.Duration
	// Dial opens the connection. If nil, TCP is used.
	Dial func(ctx context.Context, network, addr string) (net.Conn, error)
}

// A Conn is a connection to a server. Apart from Close, its methods are not safe for concurrent
// use.
//
// If an exchange is interrupted, by its context or otherwise, the connection is closed because its
// protocol state is unknown. Later calls return an error that wraps [net.ErrClosed].
type Conn struct {
	addr    string
	timeout time.Duration
	conn    net.Conn
	in      *bufio.Reader
	buf     []byte // frame buffer
	codec   wire.Codec
	key     wire.SessionKey
	broken  error // the error that closed the connection

	// Greeting is the server's first reply: OK, its version and the connection ID.
	Greeting record.Value
}

// Remote returns the server's IP address, or the zero Addr if the connection has none.
func (c *Conn) Remote() netip.Addr {
	at, err := netip.ParseAddrPort(c.conn.RemoteAddr().String())
	if err != nil {
		return netip.Addr{}
	}
	return at.Addr().Unmap()
}

// Dial connects to a server and reads its greeting. An address without a port gets [DefaultPort].
func Dial(ctx context.Context, addr string, opts Options) (*Conn, error) {
	if _, _, err := net.SplitHostPort(addr); err != nil {
		addr = net.JoinHostPort(strings.Trim(addr, "[]"), fmt.Sprint(DefaultPort))
	}
	if opts.Timeout <= 0 {
		opts.Timeout = DefaultTimeout
	}
	if opts.Dial == nil {
		opts.Dial = new(net.Dialer).DialContext
	}
	dialing, cancel := context.WithTimeout(ctx, opts.Timeout)
	defer cancel()
	conn, err := opts.Dial(dialing, "tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("original server %s: %w", addr, err)
	}
	c := &Conn{addr: addr, timeout: opts.Timeout, conn: conn, in: bufio.NewReader(conn)}
	err = c.exchange(ctx, func() error {
		c.Greeting, err = c.readReply()
		return err
	})
	if err == nil {
		err = Refusal("greeting", c.Greeting)
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// Close closes the connection without sending quit. It may be called more than once, and during
// another call, which then fails.
func (c *Conn) Close() error {
	err := c.conn.Close()
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

// Encrypted reports whether the connection has a session key.
func (c *Conn) Encrypted() bool { return c.key != "" }

// exchange runs do, which performs I/O with the server. It closes the connection if do fails or ctx
// is cancelled.
func (c *Conn) exchange(ctx context.Context, do func() error) error {
	if c.broken != nil {
		return c.broken
	}
	if err := c.extend(ctx); err != nil {
		return c.wrap(err) // nothing was sent, so the connection is still usable
	}
	stop := context.AfterFunc(ctx, func() { _ = c.conn.Close() }) // unblocks pending I/O
	err := do()
	if !stop() {
		c.broken = c.wrap(fmt.Errorf("%w: %w", net.ErrClosed, context.Cause(ctx)))
		if err != nil {
			err = context.Cause(ctx)
		}
	}
	if err == nil {
		return nil
	}
	err = c.wrap(err)
	if c.broken == nil {
		c.broken = fmt.Errorf("%w after: %w", net.ErrClosed, err)
		_ = c.conn.Close() // only the first error is reported
	}
	return err
}

func (c *Conn) wrap(err error) error { return fmt.Errorf("original server %s: %w", c.addr, err) }

// extend resets the deadline.
func (c *Conn) extend(ctx context.Context) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return c.conn.SetDeadline(time.Now().Add(c.timeout))
}

func (c *Conn) readFrame() ([]byte, error) {
	payload, err := wire.ReadFrame(c.in, c.buf)
	if err == io.EOF {
		err = fmt.Errorf("the server closed the connection: %w", err)
	}
	if err != nil {
		return nil, err
	}
	c.buf = payload[:0]
	return payload, nil
}

func (c *Conn) readReply() (record.Value, error) {
	payload, err := c.readFrame()
	if err != nil {
		return nil, err
	}
	return c.codec.DecodeReply(c.key, payload)
}

func (c *Conn) writeRequest(request record.Value) error {
	payload, err := c.codec.EncodeRequestValue(c.key, request)
	if err != nil {
		return err
	}
	return wire.WriteFrame(c.conn, payload)
}

// A Secret is a text argument, such as a password, that Do redacts from errors even if the server
// echoes it, as the original does.
type Secret string

// Call sends a command, name first, and returns the reply, a List or a Tuple, whether or not it is
// OK. [Refusal] converts a reply to an error.
//
// An argument is a [record.Value], a string or [Secret] (sent as Text), a []byte (Bytes), an int or
// int64 (Int), a float64 (Float) or a []string (a List of Text). Invalid UTF-8 and commands that do
// not fit in a frame are rejected without being sent. Errors never contain arguments, which may be
// passwords.
//
// File transfers involve more than one reply: use Upload and Download.
func (c *Conn) Call(ctx context.Context, args ...any) (record.Value, error) {
	command, err := values(args)
	if err != nil {
		return nil, err
	}
	payload, err := c.codec.EncodeRequest(c.key, command)
	if bad := (*record.Error)(nil); errors.As(err, &bad) {
		err = fmt.Errorf("an argument cannot be sent: %s", bad.Reason) // the detail would reveal the argument
	}
	if err != nil {
		return nil, fmt.Errorf("command %s: %w", commandName(command), err)
	}
	var reply record.Value
	err = c.exchange(ctx, func() error {
		if err := wire.WriteFrame(c.conn, payload); err != nil {
			return err
		}
		reply, err = c.readReply()
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("command %s: %w", commandName(command), err)
	}
	return reply, nil
}

// Do is like Call, but returns an error instead of a reply that is not OK. It also normalises two
// irregular replies of the original to start with OK: the bare list of names from ulist and the
// nested reply from tout.
func (c *Conn) Do(ctx context.Context, args ...any) (record.Value, error) {
	reply, err := c.Call(ctx, args...)
	if err != nil {
		return nil, err
	}
	name := fmt.Sprint(args[0])
	switch items := Items(reply); {
	case name == "ulist" && (len(items) == 0 || items[0] != record.Value(record.Text("ERR"))):
		reply = append(record.List{record.Text("OK")}, items...)
	case name == "tout" && len(items) == 1 && Items(items[0]) != nil:
		reply = items[0]
	}
	if err := Refusal(name, reply); err != nil {
		return nil, redact(err, args)
	}
	return reply, nil
}

// values converts the arguments of Call to protocol values.
func values(args []any) (record.List, error) {
	if len(args) == 0 {
		return nil, errors.New("empty command")
	}
	out := make(record.List, len(args))
	for i, arg := range args {
		switch arg := arg.(type) {
		case record.Value:
			out[i] = arg
		case string:
			out[i] = record.Text(arg)
		case Secret:
			out[i] = record.Text(arg)
		case []byte:
			out[i] = record.Bytes(arg)
		case int:
			out[i] = record.NewInt(int64(arg))
		case int64:
			out[i] = record.NewInt(arg)
		case float64:
			out[i] = record.Float(arg)
		case []string:
			list := make(record.List, len(arg))
			for j, text := range arg {
				list[j] = record.Text(text)
			}
			out[i] = list
		default:
			return nil, fmt.Errorf("command argument %d has unsupported type %T", i, arg)
		}
	}
	return out, nil
}

// commandName returns a command's name for use in errors. It never returns an argument.
func commandName(command record.List) string {
	if name, ok := command[0].(record.Text); ok && len(name) <= 20 {
		return string(name)
	}
	return "without a name"
}

// Refusal returns nil if a reply starts with OK, and a [*RefusedError] otherwise.
func Refusal(command string, reply record.Value) error {
	if items := Items(reply); len(items) > 0 && items[0] == record.Value(record.Text("OK")) {
		return nil
	}
	return &RefusedError{Command: command, Reply: reply}
}

// Items returns the elements of a reply, which is a List or, rarely, a Tuple.
func Items(reply record.Value) []record.Value {
	switch reply := reply.(type) {
	case record.List:
		return reply
	case record.Tuple:
		return reply
	}
	return nil
}

// text returns item i of a reply if it is text.
func text(reply record.Value, i int) (string, bool) {
	items := Items(reply)
	if i >= len(items) {
		return "", false
	}
	text, ok := items[i].(record.Text)
	return string(text), ok
}

// maxShownReply is the maximum number of characters of a reply shown in an error.
const maxShownReply = 200

// replyText joins the items of a reply for an error message, replacing terminal control characters.
func replyText(reply record.Value) string {
	var text []rune
	for i, item := range Items(reply) {
		if i == 0 && item == record.Value(record.Text("ERR")) {
			continue
		}
		if len(text) > 0 {
			text = append(text, ' ')
		}
		for _, r := range record.PythonStr(item) {
			if !unicode.IsPrint(r) {
				r = unicode.ReplacementChar
			}
			if text = append(text, r); len(text) > maxShownReply {
				return string(text) + "…"
			}
		}
	}
	return string(text)
}

// StartSession generates a session key and sends it to the server. Both sides encrypt from the next
// command on. It may be called again to change the key. The encryption is weak: see package wire.
func (c *Conn) StartSession(ctx context.Context) error {
	reply, err := c.Do(ctx, "akey")
	if err != nil {
		return err
	}
	hash, _ := text(reply, 1)
	public, ok := text(reply, 2)
	if !ok || hash != digest(public) {
		return c.wrap(fmt.Errorf("%w: the server's key does not match its hash", ErrReply))
	}
	server, err := wire.ParsePublicKey(public)
	if err != nil {
		return c.wrap(err)
	}
	key, err := wire.NewSessionKey(rand.Reader)
	if err != nil {
		return err
	}
	encrypted, err := server.Encrypt(rand.Reader, []byte(key))
	if err != nil {
		return err
	}
	if _, err := c.Do(ctx, "sess", digest(string(key)), digest(encrypted), encrypted); err != nil {
		return err
	}
	c.key = key
	return nil
}

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// Login sends the user and pass commands. Errors never contain the password. The server closes the
// connection after the third failure.
func (c *Conn) Login(ctx context.Context, user, password string) error {
	if _, err := c.Do(ctx, "user", user); err != nil {
		return err
	}
	_, err := c.Do(ctx, "pass", Secret(password))
	return err
}

// redact removes secret arguments from the reply in a RefusedError, in case the server echoed them.
func redact(err error, args []any) error {
	refused, ok := err.(*RefusedError)
	if !ok {
		return err
	}
	for _, arg := range args {
		secret, ok := arg.(Secret)
		if !ok || secret == "" {
			continue
		}
		var items record.List
		for _, item := range Items(refused.Reply) {
			if text, ok := item.(record.Text); ok {
				item = record.Text(strings.ReplaceAll(string(text), string(secret), "(hidden)"))
			}
			items = append(items, item)
		}
		refused.Reply = items
	}
	return refused
}
