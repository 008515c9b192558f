package terminal

import (
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"
)

// Hangups distinguishes the two meanings of SIGHUP. If the terminal has closed, the command exits,
// unless it runs under nohup. Otherwise the signal asks a running node to reload its settings.
type Hangups struct {
	signals  chan os.Signal
	end      func()        // cancels the command
	reload   chan struct{} // receives reload requests
	ignored  bool          // SIGHUP was ignored at startup, as under nohup
	terminal bool          // the process has a controlling terminal
	node     atomic.Bool   // a node is running
}

const (
	// terminalCloseDelay is how long a terminal may take to close after SIGHUP.
	terminalCloseDelay = 300 * time.Millisecond
	// terminalPollInterval is how often a command checks whether it has outlived its terminal.
	terminalPollInterval = 10 * time.Second
)

// WatchHangups starts handling SIGHUP.
func WatchHangups(end func()) *Hangups {
	h := &Hangups{
		signals: make(chan os.Signal, 1), end: end, reload: make(chan struct{}, 1),
		ignored: signal.Ignored(syscall.SIGHUP), terminal: hasTerminal(),
	}
	if !h.ignored {
		signal.Notify(h.signals, syscall.SIGHUP)
	}
	go h.follow()
	return h
}

// Reloads records that a node is running, which handles SIGHUP even under nohup. It returns the
// channel of reload requests.
func (h *Hangups) Reloads() <-chan struct{} {
	h.node.Store(true)
	if h.ignored {
		signal.Notify(h.signals, syscall.SIGHUP)
	}
	return h.reload
}

func (h *Hangups) follow() {
	looking := time.NewTicker(terminalPollInterval)
	defer looking.Stop()
	for gone := 0; ; {
		select {
		case <-h.signals:
			if h.endsCommand() {
				h.end()
				return
			}
			select {
			case h.reload <- struct{}{}:
			default: // a reload is already pending
			}
		case <-looking.C:
			if gone++; hasTerminal() {
				gone = 0
			}
			h.terminal = h.terminal && gone < 2 // wait one more tick: the signal may be in flight
		}
	}
}

// endsCommand reports whether a SIGHUP ends the command. It ends any command that runs no node. It
// ends a node only if the node's terminal has closed, and the node was not started with nohup.
func (h *Hangups) endsCommand() bool {
	if !h.node.Load() {
		return true
	}
	return !h.ignored && h.terminal && terminalIsGone()
}

// terminalIsGone reports whether the terminal closes within terminalCloseDelay.
func terminalIsGone() bool {
	for deadline := time.Now().Add(terminalCloseDelay); time.Now().Before(deadline); time.Sleep(terminalCloseDelay / 10) {
		if !hasTerminal() {
			return true
		}
	}
	return false
}

// hasTerminal reports whether this process has a controlling terminal, even if its input is
// redirected.
func hasTerminal() bool {
	tty, err := os.OpenFile("/dev/tty", os.O_RDWR|syscall.O_NOCTTY, 0)
	return err == nil && tty.Close() == nil
}
