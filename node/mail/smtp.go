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
	"regexp"
	"slices"
	"strings"
	"time"

	gomail "github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"

	"pyvnode/ledger/durable"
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

func (t *smtpTransport) send(ctx context.Context, from, to string, message []byte) *failure {
	// RSET finds a connection that the server has dropped, and ends a transaction that failed.
	if t.client != nil && (t.used >= perConnection || t.client.UpdateDeadline(quitTimeout) != nil || t.client.Reset() != nil) {
		t.close()
	}
	if t.client == nil {
		if err := t.connect(ctx); err != nil {
			t.close()
			return t.connectionFailure(err)
		}
	}
	t.used++
	conn := t.conn
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	err := t.client.UpdateDeadline(sendTimeout)
	if err == nil {
		err = t.client.Mail("<" + from + ">")
	}
	if reply := (*textproto.Error)(nil); errors.As(err, &reply) {
		return mailboxFailure("mail-sender", fmt.Sprintf("the mail server refuses to send from %s: %d %s", from, reply.Code, reply.Msg),
			"check that the address belongs to this mailbox, and that its sending limit is not reached")
	} else if err != nil {
		return classify(err, ofMailbox)
	}
	if err := t.client.Rcpt("<" + to + ">"); err != nil {
		return classify(err, ofRecipient)
	}
	w, err := t.client.Data()
	if err == nil {
		_, err = w.Write(message)
	}
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		return classify(err, ofMessage)
	}
	return nil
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
	stop := func() bool { return false }
	defer func() { stop() }()
	// The library neither closes the connection after a failed handshake nor heeds ctx during it.
	dial := func(dialing context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(dialing, network, address)
		if err != nil {
			return nil, err
		}
		t.conn, stop = conn, context.AfterFunc(ctx, func() { _ = conn.Close() })
		limited := limitedConn{conn, io.LimitReader(conn, maxReplies)}
		if t.setup.Security == ImplicitTLS {
			return tls.Client(limited, config), nil
		}
		return limited, nil
	}
	options := []gomail.Option{
		gomail.WithPort(t.setup.Port), gomail.WithTimeout(dialTimeout), gomail.WithDialContextFunc(dial),
		gomail.WithTLSPolicy(gomail.TLSMandatory), gomail.WithTLSConfig(config), gomail.WithoutSMTPUTF8(),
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

// readCAs returns the system's certificate authorities and those in a PEM file.
func readCAs(file string) (*x509.CertPool, error) {
	pem, err := durable.ReadFile(file, maxCAFile)
	if err != nil {
		return nil, err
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
		_ = t.client.Quit() // a courtesy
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
		return mailboxFailure("mail-certificate", "the certificate of "+host+" is not trusted: "+err.Error(), "use the server name that your provider gives, and check this computer's date")
	case errors.As(err, new(tls.RecordHeaderError)), strings.Contains(err.Error(), "does not support STARTTLS"):
		return mailboxFailure("mail-encryption", host+" does not offer encryption on this port", checkPort)
	case errors.As(err, &reply) && strings.Contains(err.Error(), "AUTH"):
		return mailboxFailure("mail-login", fmt.Sprintf("%s refused the login: %d %s", host, reply.Code, reply.Msg),
			"check the user name and the password; most providers need an app password instead of your usual one")
	}
	return mailboxFailure("mail-unreachable", "cannot connect to "+host+": "+err.Error(), checkPort)
}

// enhancedCode matches the status code of RFC 3463 at the start of a reply.
var enhancedCode = regexp.MustCompile(`^[45]\.\d{1,3}\.\d{1,3}\b`)

// Replies that concern the account rather than one message: the server is closing, a login is
// required, or the sender's quota is used up.
var (
	accountCodes         = []int{421, 454, 530, 535}
	accountEnhancedCodes = []string{"5.4.5", "4.4.5", "5.7.8", "5.1.8"}
)

// classify turns an error in a mail transaction into a failure of the given scope, unless it
// concerns the mailbox.
func classify(err error, scope scope) *failure {
	var reply *textproto.Error
	if !errors.As(err, &reply) {
		return mailboxFailure("mail-unreachable", "the connection to the mail server was lost", "check this computer's internet connection; sending continues by itself")
	}
	enhanced := enhancedCode.FindString(reply.Msg)
	if slices.Contains(accountCodes, reply.Code) || slices.Contains(accountEnhancedCodes, enhanced) {
		return mailboxFailure("mail-limit", strings.TrimSpace(fmt.Sprintf("the mail server takes no more messages for now: %d %s", reply.Code, enhanced)),
			"check the login and the mailbox's sending limit; sending continues by itself")
	}
	return &failure{scope: scope, reply: fmt.Sprintf("%d %s", reply.Code, reply.Msg), temporary: reply.Code < 500}
}
