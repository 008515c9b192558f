package localapi

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"
)

// Once a node has exited, any local program can listen on its loopback port, and a killed node
// leaves behind a file that still names that port. Each connection therefore starts with a mutual
// challenge-response in which both sides prove that they know the file's token without revealing
// it. The node proves first; until then the client sends only a random challenge:
//
//	client → node    challenge, 32 bytes
//	node → client    its own challenge, 32 bytes, and HMAC-SHA-256(token, "pyvnode node" ‖ both challenges)
//	client → node    HMAC-SHA-256(token, "pyvnode client" ‖ both challenges)
//
// Each run of a node has its own token, so the challenge cannot be relayed to another node.

const (
	challengeSize = 32
	// authTimeout is how long either side waits for the other during authentication.
	authTimeout = 5 * time.Second
)

// ErrNotTheNode indicates that the program listening on the node's port does not know its token.
var ErrNotTheNode = errors.New("another program is listening on the node's port")

func tokenProof(token, side string, client, node []byte) []byte {
	mac := hmac.New(sha256.New, []byte(token))
	_, _ = mac.Write([]byte("pyvnode " + side)) // never fails
	_, _ = mac.Write(client)
	_, _ = mac.Write(node)
	return mac.Sum(nil)
}

func challenge() []byte {
	b := make([]byte, challengeSize)
	_, _ = rand.Read(b) // never fails
	return b
}

// authenticate performs the client side of the mutual authentication.
func authenticate(ctx context.Context, conn net.Conn, token string) error {
	deadline := time.Now().Add(authTimeout)
	if d, has := ctx.Deadline(); has && d.Before(deadline) {
		deadline = d
	}
	if err := conn.SetDeadline(deadline); err != nil {
		return err
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	defer stop()
	ours := challenge()
	if _, err := conn.Write(ours); err != nil {
		return fmt.Errorf("%w: %w", ErrNotTheNode, err)
	}
	var answer [challengeSize + sha256.Size]byte
	if _, err := io.ReadFull(conn, answer[:]); err != nil {
		return fmt.Errorf("%w: %w", ErrNotTheNode, err)
	}
	theirs, proof := answer[:challengeSize], answer[challengeSize:]
	if !hmac.Equal(proof, tokenProof(token, "node", ours, theirs)) {
		return ErrNotTheNode
	}
	if _, err := conn.Write(tokenProof(token, "client", ours, theirs)); err != nil {
		return err
	}
	if !stop() {
		return context.Cause(ctx)
	}
	return conn.SetDeadline(time.Time{})
}

// authListener accepts connections that must pass mutual authentication before any other data is
// read.
type authListener struct {
	net.Listener
	token string
}

func (l authListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &authConn{Conn: conn, token: l.token}, nil
}

// authConn performs the node's side of the authentication in the first Read, under that read's
// deadline, so that a silent client does not block Accept.
type authConn struct {
	net.Conn
	token string

	once sync.Once
	err  error
}

func (c *authConn) Read(b []byte) (int, error) {
	c.once.Do(func() { c.err = c.prove() })
	if c.err != nil {
		return 0, c.err
	}
	return c.Conn.Read(b)
}

func (c *authConn) prove() error {
	theirs := make([]byte, challengeSize)
	if _, err := io.ReadFull(c.Conn, theirs); err != nil {
		return err
	}
	ours := challenge()
	if _, err := c.Conn.Write(bytes.Join([][]byte{ours, tokenProof(c.token, "node", theirs, ours)}, nil)); err != nil {
		return err
	}
	var proof [sha256.Size]byte
	if _, err := io.ReadFull(c.Conn, proof[:]); err != nil {
		return err
	}
	if !hmac.Equal(proof[:], tokenProof(c.token, "client", theirs, ours)) {
		return &net.OpError{Op: "read", Net: "tcp", Err: errors.New("the client does not know the token")} // net/http sends no response to this error
	}
	return nil
}
