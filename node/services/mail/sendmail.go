package mail

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"os/exec"
	"strings"
	"time"

	"pyvnode/node/base/sandbox"
	"pyvnode/node/base/timerslack"
)

// Exit codes of sendmail, from sysexits.h.
const (
	exitDataError = 65
	exitNoUser    = 67
	exitNoHost    = 68
	exitTempFail  = 75
)

// sendmail is the path of a sendmail-compatible program. It is run without a shell. The recipient
// is not among its arguments, which other users of the machine can see.
type sendmail string

func (path sendmail) send(ctx context.Context, from, _ string, message []byte, proceed func() bool) *failure {
	if !proceed() {
		return &failure{scope: withdrawn}
	}
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	var output prefixWriter
	cmd := exec.CommandContext(ctx, string(path), "-i", "-t", "-f", from)
	cmd.Stdin = bytes.NewReader(bytes.ReplaceAll(message, []byte("\r\n"), []byte("\n")))
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &output, &output, time.Second
	err := timerslack.Run(cmd)
	// ErrWaitDelay means that sendmail left a child process to deliver the message.
	if err == nil || errors.Is(err, exec.ErrWaitDelay) {
		return nil
	}
	reply := strings.TrimSpace(err.Error() + " " + string(output))
	switch cmd.ProcessState.ExitCode() {
	case exitNoUser, exitNoHost:
		return &failure{scope: ofRecipient, reply: reply}
	case exitDataError:
		return &failure{scope: unclear, reply: reply}
	case exitTempFail:
		return &failure{scope: unclear, reply: reply, temporary: true, mayHaveArrived: true} // some programs have queued it
	}
	hint := cmp.Or(sandbox.Cause(err), sandbox.SendmailCause(), "check the command, and the log of this computer's mail system")
	f := mailboxFailure("mail-sendmail", "the sendmail command failed: "+err.Error(), hint)
	f.mayHaveArrived = cmd.ProcessState != nil
	return f
}

func (sendmail) close() {}

// prefixWriter keeps the start of its input.
type prefixWriter []byte

func (w *prefixWriter) Write(p []byte) (int, error) {
	const limit = 4096
	*w = append(*w, p[:min(len(p), limit-len(*w))]...)
	return len(p), nil
}

// probe succeeds, because a sendmail command can only be tested by sending.
func (sendmail) probe(context.Context) *failure { return nil }
