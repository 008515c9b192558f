package mail

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/textproto"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	gomail "github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/sandbox"
)

const (
	dialTimeout = 20 * time.Second
	quitTimeout = 2 * time.Second
	// perConnection is below the number of messages after which common servers hang up.
	perConnection = 50
	// maxReplies limits the bytes read from one connection, so that a server cannot exhaust memory.
	maxReplies = 4 << 20
	maxCAFile  = 4 << 20
)

// smtpTransport sends over one SMTP connection with TLS.
type smtpTransport struct {
	setup  *Setup
	caFile string

	conn   net.Conn
	client *smtp.Client // nil while disconnected
	used   int          // messages attempted on this connection
}

func (t *smtpTransport) send(ctx context.Context, from, to string, message []byte, proceed func() bool) *failure {
	if t.client != nil && !t.resetForReuse() {
		t.close()
	}
	if t.client != nil {
		f := t.transact(ctx, from, to, message, proceed)
		// A message that may have arrived is never repeated here.
		if f == nil || f.mayHaveArrived || !f.mayBeConnectionLimit() {
			return f
		}
		t.close() // a new connection may be allowed to send it
	}
	if err := t.connect(ctx); err != nil {
		t.close()
		return t.connectionFailure(err)
	}
	return t.transact(ctx, from, to, message, proceed)
}

// resetForReuse reports whether the open connection can carry another message. It sends RSET, which
// detects a connection that the server has dropped, and ends a transaction that failed.
func (t *smtpTransport) resetForReuse() bool {
	return t.used < perConnection && t.client.UpdateDeadline(quitTimeout) == nil && t.client.Reset() == nil
}

// mayBeConnectionLimit reports whether the cause may be a server's limit on the messages of one
// connection. Such a limit looks like a failure of the mailbox, or like an unclear deferral.
func (f *failure) mayBeConnectionLimit() bool {
	return f.scope == ofMailbox || (f.scope == unclear && f.temporary)
}

func (t *smtpTransport) probe(ctx context.Context) *failure {
	return t.send(ctx, t.setup.From, t.setup.From, nil, nil)
}

// transact sends a message over the open connection. If message is nil, it stops after the
// envelope.
func (t *smtpTransport) transact(ctx context.Context, from, to string, message []byte, proceed func() bool) *failure {
	t.used++
	conn := t.conn
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	err := t.client.UpdateDeadline(sendTimeout)
	if err == nil {
		err = t.client.Mail("<" + from + ">")
	}
	if err != nil {
		return classify(err, causeSender)
	}
	if err := t.client.Rcpt("<" + to + ">"); err != nil {
		f := classify(err, nil)
		f.atAddress = true
		return f
	}
	if message == nil {
		return nil
	}
	w, err := t.client.Data()
	if err != nil {
		return classify(err, nil)
	}

	if !proceed() {
		t.client = nil // only hanging up ends DATA without a message
		t.close()
		return &failure{scope: withdrawn}
	}
	if _, err = w.Write(message); err == nil {
		err = w.Close()
	}
	if err == nil {
		return nil
	}
	f := classify(err, nil)
	reply, answered := errors.AsType[*textproto.Error](err)
	f.mayHaveArrived = !answered || reply.Code < 400
	return f
}

// limitedConn fails once a limit of bytes has been read.
type limitedConn struct {
	net.Conn
	in io.Reader
}

func (c limitedConn) Read(p []byte) (int, error) { return c.in.Read(p) }

func (t *smtpTransport) connect(ctx context.Context) error {
	config := &tls.Config{ServerName: t.setup.Host, MinVersion: tls.VersionTLS12}
	if t.caFile != "" {
		var err error
		if config.RootCAs, err = readCAs(t.caFile); err != nil {
			return err
		}
	}
	conn, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", net.JoinHostPort(t.setup.Host, strconv.Itoa(t.setup.Port)))
	if err != nil {
		return err
	}
	// The library neither closes the connection after a failed handshake nor heeds ctx during it.
	t.conn = conn
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	hostname, _ := os.Hostname() // without one, the address is used
	dial := func(context.Context, string, string) (net.Conn, error) {
		limited := limitedConn{conn, io.LimitReader(conn, maxReplies)}
		if t.setup.Security == ImplicitTLS {
			return tls.Client(limited, config), nil
		}
		return limited, nil
	}
	options := []gomail.Option{
		gomail.WithPort(t.setup.Port), gomail.WithTimeout(dialTimeout), gomail.WithDialContextFunc(dial),
		gomail.WithTLSPolicy(gomail.TLSMandatory), gomail.WithTLSConfig(config), gomail.WithoutSMTPUTF8(),
		gomail.WithHELO(ehloName(hostname, conn.LocalAddr().(*net.TCPAddr).IP)),
	}
	if t.setup.Security == ImplicitTLS {
		options = append(options, gomail.WithSSL())
	}
	if t.setup.User != "" {
		options = append(options, gomail.WithUsername(t.setup.User), gomail.WithPassword(t.setup.Password),
			gomail.WithOpportunisticSMTPAuth(gomail.SMTPAuthPlain, gomail.SMTPAuthLogin, gomail.SMTPAuthSCRAMSHA256, gomail.SMTPAuthCramMD5))
	}
	client, err := gomail.NewClient(t.setup.Host, options...)
	if err == nil {
		t.client, err = client.DialToSMTPClientWithContext(ctx)
	}
	return err
}

var (
	qualifiedName = regexp.MustCompile(`(?i)^([a-z0-9]([a-z0-9-]*[a-z0-9])?\.)+[a-z]{2,}$`)
	privateName   = regexp.MustCompile(`(?i)\.(local|localdomain|localhost|lan|home|internal|arpa|box)$`)
)

// ehloName returns the host's name if it is fully qualified, or else an address literal (RFC 5321,
// section 4.1.4).
func ehloName(hostname string, local net.IP) string {
	switch {
	case qualifiedName.MatchString(hostname) && !privateName.MatchString(hostname):
		return hostname
	case local.To4() == nil:
		return "[IPv6:" + local.String() + "]"
	}
	return "[" + local.String() + "]"
}

// readCAs returns the system's certificate authorities and those in a PEM file.
func readCAs(file string) (*x509.CertPool, error) {
	pem, err := durable.ReadFile(file, maxCAFile)
	if err != nil {
		return nil, sandbox.Annotate(err)
	}
	pool, err := x509.SystemCertPool()
	if err != nil {
		pool = x509.NewCertPool()
	}
	if !pool.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("%s has no PEM certificate", file)
	}
	return pool, nil
}

func (t *smtpTransport) close() {
	if t.client != nil && t.client.UpdateDeadline(quitTimeout) == nil {
		// QUIT is only a courtesy, so its error does not matter.
		_ = t.client.Quit()
	}
	if t.conn != nil {
		_ = t.conn.Close() // every outcome is already known
	}
	t.conn, t.client, t.used = nil, nil, 0
}

// connectionFailure explains why connecting or logging in failed.
func (t *smtpTransport) connectionFailure(err error) *failure {
	host := t.setup.Host
	const checkPort = "check the port and the encryption: port 465 uses TLS, and 587 STARTTLS"
	var reply *textproto.Error
	switch {
	case errors.As(err, new(*net.DNSError)):
		return mailboxFailure("mail-unreachable", "the mail server "+host+" was not found", "check its spelling, and this computer's internet connection")
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return mailboxFailure("mail-certificate", "the certificate of "+host+" is not trusted: "+err.Error(),
			"use the server name that your provider gives, and check this computer's date. "+
				"If your organisation issues its own certificates, name its authority in the setting mail_ca")
	case errors.As(err, new(tls.RecordHeaderError)), strings.Contains(err.Error(), "does not support STARTTLS"):
		return mailboxFailure("mail-encryption", host+" does not offer encryption on this port", checkPort)
	case errors.As(err, &reply) && strings.Contains(err.Error(), "AUTH"):
		return classify(reply, causeLogin)
	case reply != nil:
		return classify(reply, causeSender)
	}
	return mailboxFailure("mail-unreachable", "cannot connect to "+host+": "+err.Error(), checkPort)
}
