package legacy

import (
	"bufio"
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"strconv"
	"sync"
	"time"

	"pyvnode/ledger/record"
	"pyvnode/legacy/wire"
)

// connection handles the I/O of one session.
type connection struct {
	server  *Server
	conn    net.Conn
	in      *bufio.Reader
	small   [smallFrame]byte
	codec   wire.Codec
	session *session

	mu      sync.Mutex
	stopped bool // set by stopReading; read deadlines must not be extended
}

func (s *Server) newConnection(conn net.Conn, from netip.Addr) *connection {
	c := &connection{server: s, conn: conn, session: s.newSession(s.nextID(), from)}
	c.session.watch = c.watch
	return c
}

// Reasons for closing a connection.
var (
	errIdle    = errors.New("idle for too long")
	errStopped = errors.New("the server is stopping")
	errEnd     = errors.New("the client quit")
	errFailed  = errors.New("too many failed attempts")
	errZero    = errors.New("the client sent an empty frame")
	errClosed  = errors.New("the client closed the connection")
)

// errMessage is wrapped by errors for frames that cannot be decoded.
var errMessage = errors.New("undecodable message")

// refuse sends an error instead of the greeting and closes the connection. It does not block,
// because a new connection always has room for a few bytes.
func (c *connection) refuse(reason string) {
	_ = c.send(list("ERR", reason))
	_ = c.conn.Close()
}

// serve sends the greeting and handles messages until the connection ends.
func (c *connection) serve() {
	defer func() { _ = c.conn.Close() }()
	defer c.session.reset()
	c.session.logAnonymous(slog.LevelInfo, connected)
	c.in = bufio.NewReaderSize(c.conn, smallFrame)
	err := c.send(list("OK", "pyvserv "+Version+" ready", c.session.id))
	for err == nil {
		err = c.serveMessage()
	}
	switch {
	case errors.Is(err, errIdle):
		if c.send(list("ERR", "Timeout occured, disconnecting.")) == nil {
			c.linger()
		}
	case errors.Is(err, errEnd), errors.Is(err, errFailed):
		c.linger()
	}
	c.session.logDisconnect(err.Error())
}

// serveMessage reads and answers one message.
func (c *connection) serveMessage() error {
	message, err := c.receive()
	if errors.Is(err, errMessage) {
		return c.send(list("ERR", "cannot unwrap / decode data."))
	}
	if err != nil {
		return err
	}
	if message == nil {
		return errZero // valid only during a transfer
	}
	r := c.session.handle(c.server.ctx, message)
	if r.finally != nil {
		defer r.finally()
	}
	if err := c.send(r.value); err != nil {
		return err
	}
	if r.key != "" {
		c.session.key = r.key
	}
	if r.then != nil {
		if err := r.then(c); err != nil {
			return err
		}
	}
	if r.end {
		if err := c.send(list("ERR", "Disconnected.")); err != nil {
			return err
		}
		if c.session.failures >= maxFailures {
			return errFailed
		}
		return errEnd
	}
	return nil
}

// receive reads and decodes the next frame. It returns nil for an empty frame. The connection
// remains usable after an [errMessage]; other errors are fatal.
func (c *connection) receive() (record.Value, error) {
	if err := c.readBefore(c.session.idleTimeout()); err != nil {
		return nil, err
	}
	if _, err := c.in.Peek(1); err != nil {
		return nil, c.readError(err)
	}
	if err := c.readBefore(min(frameTimeout, c.session.idleTimeout())); err != nil {
		return nil, err
	}
	payload, err := wire.ReadFrame(c.in, c.small[:])
	if err != nil {
		return nil, c.readError(err)
	}
	if len(payload) == 0 {
		return nil, nil
	}
	c.server.coding <- struct{}{}
	defer func() { <-c.server.coding }()
	message, err := c.codec.DecodeRequest(c.session.key, payload)
	if err != nil {
		return nil, errors.Join(errMessage, err)
	}
	return message, nil
}

// readBefore sets the deadline for the next read.
func (c *connection) readBefore(timeout time.Duration) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopped {
		return errStopped
	}
	return c.conn.SetReadDeadline(time.Now().Add(timeout))
}

// stopReading interrupts the current read and fails all later ones.
func (c *connection) stopReading() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stopped = true
	_ = c.conn.SetReadDeadline(time.Unix(1, 0))
}

func (c *connection) readError(err error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.stopped:
		return errStopped
	case errors.Is(err, os.ErrDeadlineExceeded):
		return errIdle
	case err == io.EOF:
		return errClosed
	}
	return err
}

// send encodes and writes a reply. A reply that does not fit in a frame is replaced by an error
// reply.
func (c *connection) send(value record.Value) error {
	payload, err := c.encode(value)
	if errors.Is(err, wire.ErrTooLong) {
		payload, err = c.encode(tooLong().value)
	}
	if err != nil { // unpackable value: a bug in this package or its caller
		c.session.log.Error("cannot encode reply", "error", err)
		if payload, err = c.encode(failed(internalError).value); err != nil {
			return err
		}
	}
	if err := c.conn.SetWriteDeadline(time.Now().Add(writeTimeout)); err != nil {
		return err
	}
	return wire.WriteFrame(c.conn, payload)
}

func (c *connection) encode(value record.Value) ([]byte, error) {
	c.server.coding <- struct{}{}
	defer func() { <-c.server.coding }()
	return c.codec.EncodeReply(c.session.key, value)
}

// tooLong returns the error reply for a response that does not fit in a frame.
func tooLong() reply {
	return failed("the reply would be longer than " + strconv.Itoa(wire.MaxFrame) + " bytes; ask for less at once")
}

// linger gives the client time to read the last reply. Closing a connection with unread input
// resets it, which discards output still in flight.
func (c *connection) linger() {
	if half, canHalf := c.conn.(interface{ CloseWrite() error }); canHalf {
		if half.CloseWrite() != nil {
			return
		}
	}
	if c.readBefore(lingerTimeout) == nil {
		_, _ = io.CopyN(io.Discard, c.conn, lingerBytes)
	}
}

// watch returns a context that is cancelled when the client disconnects or the server stops.
// Nothing else may read from the connection until stop is called.
func (c *connection) watch(ctx context.Context) (watched context.Context, stop context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	if c.readBefore(maxTimeout) != nil {
		cancel()
		return ctx, cancel
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if _, err := c.in.Peek(1); err != nil {
			cancel()
		}
	}()
	return ctx, func() {
		_ = c.conn.SetReadDeadline(time.Unix(1, 0)) // the next read sets a new deadline
		<-ended
		cancel()
	}
}
