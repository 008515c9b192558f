// Package mailtest runs a real SMTP server on loopback, with TLS and a login, for tests.
//
// This package is internal to pyvnode, and can change with every release.
package mailtest

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"io"
	"log"
	"mime"
	"mime/multipart"
	"net"
	"net/mail"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"
)

// The only login that the server accepts.
const (
	User     = "office@example.org"
	Password = "mailbox-secret-4711"
)

// Unknown is the domain in which the server knows no recipient.
const Unknown = "typo.example"

// ErrHangUp, from [Options.Received], makes the server keep the message and hang up without a reply.
var ErrHangUp = errors.New("hang up")

// Message is a received message.
type Message struct {
	To      string      `json:"to"` // the envelope's recipients, separated by spaces
	Header  mail.Header `json:"header"`
	Subject string      `json:"subject"`
	Text    string      `json:"text"`
	HTML    string      `json:"html"`
	Images  int         `json:"images"`
	// Files has the attachments by name.
	Files map[string]string `json:"files"`
}

// Options configure a server. The zero value is a server with STARTTLS that keeps its messages.
type Options struct {
	ImplicitTLS bool
	NoTLS       bool
	// Login may refuse a login.
	Login func() error
	// Sender may refuse a transaction, given the EHLO name and the connection's earlier transactions.
	Sender func(ehlo string, earlier int) error
	// Recipient may refuse a recipient, with an [*smtp.SMTPError].
	Recipient func(to string) error
	// Received is called before a message is acknowledged. It may block, or refuse the message.
	Received func(Message) error
	Discard  bool // do not keep messages
}

// Server is a running SMTP server.
type Server struct {
	Port   int
	CAFile string // the server's certificate, as PEM

	o        Options
	server   *smtp.Server
	listener net.Listener
	mu       sync.Mutex
	messages []Message
}

// Start starts a server on 127.0.0.1 and writes its certificate to a file in dir.
func Start(dir string, o Options) (*Server, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	self := &x509.Certificate{IPAddresses: []net.IP{{127, 0, 0, 1}}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(0, 0, 7)}
	cert, err := x509.CreateCertificate(rand.Reader, self, self, key.Public(), key)
	if err != nil {
		return nil, err
	}
	s := &Server{o: o, CAFile: filepath.Join(dir, "smtp-ca.pem")}
	if err := os.WriteFile(s.CAFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), 0o600); err != nil {
		return nil, err
	}
	if s.listener, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
		return nil, err
	}
	s.Port = s.listener.Addr().(*net.TCPAddr).Port
	s.server = smtp.NewServer(smtp.BackendFunc(func(c *smtp.Conn) (smtp.Session, error) { return &session{server: s, conn: c}, nil }))
	s.server.Domain, s.server.ErrorLog = "localhost", log.New(io.Discard, "", 0)
	switch config := (&tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{cert}, PrivateKey: key}}}); {
	case o.NoTLS:
		s.server.AllowInsecureAuth = true
	case o.ImplicitTLS:
		s.listener = tls.NewListener(s.listener, config)
	default:
		s.server.TLSConfig = config
	}
	go func() { _ = s.server.Serve(s.listener) }() // until Close
	return s, nil
}

// Close stops the server.
func (s *Server) Close() {
	_ = s.server.Close()   // nothing is lost
	_ = s.listener.Close() // in case Serve has not started yet
}

// Messages returns the accepted messages, oldest first.
func (s *Server) Messages() []Message {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.messages)
}

type session struct {
	server   *Server
	conn     *smtp.Conn
	begun    int // transactions
	loggedIn bool
	to       []string
}

func (*session) AuthMechanisms() []string { return []string{sasl.Plain} }

func (s *session) Auth(string) (sasl.Server, error) {
	return sasl.NewPlainServer(func(_, user, password string) error {
		if check := s.server.o.Login; check != nil {
			if err := check(); err != nil {
				return err
			}
		}
		if s.loggedIn = user == User && password == Password; !s.loggedIn {
			return &smtp.SMTPError{Code: 535, EnhancedCode: smtp.EnhancedCode{5, 7, 8}, Message: "Wrong password " + password} // as a careless server might
		}
		return nil
	}), nil
}

func (s *session) Mail(string, *smtp.MailOptions) error {
	if !s.loggedIn {
		return smtp.ErrAuthRequired
	}
	s.begun++
	if check := s.server.o.Sender; check != nil {
		return check(s.conn.Hostname(), s.begun-1)
	}
	return nil
}

func (s *session) Rcpt(to string, _ *smtp.RcptOptions) (err error) {
	if strings.HasSuffix(to, "@"+Unknown) {
		err = &smtp.SMTPError{Code: 550, EnhancedCode: smtp.EnhancedCode{5, 1, 1}, Message: "No such user " + to}
	} else if check := s.server.o.Recipient; check != nil {
		err = check(to)
	}
	if err == nil {
		s.to = append(s.to, to)
	}
	return err
}

func (s *session) Data(r io.Reader) error {
	raw, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	m, err := Parse(raw)
	m.To = strings.Join(s.to, " ")
	if received := s.server.o.Received; err == nil && received != nil {
		err = received(m)
	}
	if errors.Is(err, ErrHangUp) {
		defer s.conn.Conn().Close()
		err = nil
	}
	if err == nil && !s.server.o.Discard {
		s.server.mu.Lock()
		defer s.server.mu.Unlock()
		s.server.messages = append(s.server.messages, m)
	}
	return err
}

func (s *session) Reset()      { s.to = nil }
func (*session) Logout() error { return nil }

// Parse decodes a MIME message.
func Parse(raw []byte) (m Message, err error) {
	parsed, err := mail.ReadMessage(bytes.NewReader(raw))
	if err != nil {
		return m, err
	}
	m.Header = parsed.Header
	m.Files = map[string]string{}
	if m.Subject, err = new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject")); err != nil {
		return m, err
	}
	err = m.readPart(m.Header.Get("Content-Type"), parsed.Body)
	return m, err
}

func (m *Message) readPart(contentType string, body io.Reader) error {
	kind, params, err := mime.ParseMediaType(contentType)
	if err != nil {
		return err
	}
	if strings.HasPrefix(kind, "multipart/") {
		for parts := multipart.NewReader(body, params["boundary"]); ; {
			part, err := parts.NextPart()
			if errors.Is(err, io.EOF) {
				return nil
			}
			if err == nil {
				err = m.readPart(part.Header.Get("Content-Type"), part)
			}
			if err != nil {
				return err
			}
		}
	}
	if kind == "application/octet-stream" {
		content, err := io.ReadAll(base64.NewDecoder(base64.StdEncoding, body))
		m.Files[params["name"]] = string(content)
		return err
	}
	content, err := io.ReadAll(body)
	switch text := strings.ReplaceAll(string(content), "\r\n", "\n"); kind {
	case "text/plain":
		m.Text = text
	case "text/html":
		m.HTML = text
	default:
		m.Images++
	}
	return err
}
