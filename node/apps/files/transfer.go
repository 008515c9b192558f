package files

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/libp2p/go-libp2p/p2p/net/gostream"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/p2p"
)

// A transfer has one range in flight, which bounds the queue that it builds in front of the ledger's
// own traffic. The link is idle for a round trip between two ranges, so a range should take one and a half
// of those, and at least fastRange. It doubles while it takes less, and halves above twice that.
//
// Only the body is timed. A busy node is slow to respond whatever the length, and shorter ranges would
// make the transfer wait for it more often.
const (
	minRange   = 16 << 10
	firstRange = 64 << 10
	maxRange   = 4 << 20
	fastRange  = 15 * time.Millisecond
)

var errAbsent = errors.New("the party does not have the file")

// transfer fetches the rest of a file from one holder, verifies it, and stores it. It returns
// [notary.ErrMismatch] after it has discarded wrong bytes.
func (a *App) transfer(ctx context.Context, holder ledger.Origin, it item) error {
	transport := a.transportTo(holder)
	defer transport.CloseIdleConnections()

	t := &transfer{app: a, source: transport, add: it.add, dir: it.home()}
	err := t.run(ctx)
	if errors.Is(err, notary.ErrMismatch) && t.resumed {
		err = t.run(ctx) // the wrong bytes may have come from another holder
	}
	return err
}

// transportTo returns a transport to a holder's server, whose idle connections the caller must close.
func (a *App) transportTo(holder ledger.Origin) *http.Transport {
	return &http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return gostream.Dial(ctx, a.host.Streams, holder.PeerID(), p2p.FileProtocolID)
		},
		DisableCompression:     true,
		MaxResponseHeaderBytes: maxHTTPHeader,
	}
}

// transfer is the download of one object from one holder.
type transfer struct {
	app    *App
	source http.RoundTripper // unlike a client, it follows no redirects
	add    *statement
	dir    string

	sum       hash.Hash
	size      int64 // bytes on the disk and in sum
	length    int64 // of the next range
	resumed   bool
	roundTrip time.Duration // the shortest wait for a response so far
}

func (t *transfer) run(ctx context.Context) error {
	partial, err := t.app.disk.openPartial(t.add.id)
	if err != nil {
		return err
	}

	err = t.download(ctx, partial)
	if err == nil {
		_, err = checkObject(partial, t.add, t.size, ledger.Hash(t.sum.Sum(nil)))
	}
	if err == nil {
		err = partial.Sync()
	}
	if err = errors.Join(err, partial.Close()); err == nil {
		err = t.app.disk.commit(partial.Name(), t.dir, t.add.id)
	}
	if err == nil {
		return nil
	}

	// A user may have erased the file while a range was being written.
	held, statErr := t.app.disk.stat(t.add.id)
	isWorthless := held.hasMarker() || held.partial == 0 || errors.Is(err, notary.ErrMismatch)
	if statErr == nil && isWorthless {
		return errors.Join(err, os.Remove(partial.Name()))
	}
	return err
}

// download appends the missing ranges to partial, and hashes all of it.
func (t *transfer) download(ctx context.Context, partial *os.File) (err error) {
	t.sum = sha256.New()
	if t.size, err = copyContext(ctx, t.sum, partial); err != nil {
		return fmt.Errorf("read the part that was fetched earlier: %w", err)
	}
	t.resumed = t.size > 0

	out := io.MultiWriter(&spaceGuard{to: partial, limits: t.app.limits, data: t.app.host.Data}, t.sum)
	t.length = firstRange
	for t.size < t.add.Size {
		if err := t.checkWanted(ctx); err != nil {
			return err
		}
		if err := t.fetchRange(ctx, out); err != nil {
			return err
		}
	}
	return nil
}

// checkWanted returns an error if the transfer must stop.
func (t *transfer) checkWanted(ctx context.Context) error {
	it, err := t.app.item(ctx, t.add.id)
	switch {
	case err != nil:
		return err
	case !it.isTransferable():
		return errErased
	case !t.app.upToDate():
		return errors.New("this node is paused or behind")
	}
	return nil
}

// nextRange returns the length of the range that follows one whose body kept the link busy for some time.
func nextRange(length int64, busy, roundTrip time.Duration) int64 {
	switch wanted := max(fastRange, roundTrip*3/2); {
	case busy < wanted:
		return min(2*length, maxRange)
	case busy > 2*wanted:
		return max(length/2, minRange)
	}
	return length
}

// fetchRange writes the next range of the object to out, and adapts the length of the following one.
func (t *transfer) fetchRange(ctx context.Context, out io.Writer) error {
	ctx, cancel := context.WithTimeout(ctx, rangeTimeout)
	defer cancel()

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://peer/"+t.add.id.String(), nil)
	if err != nil {
		return err
	}
	length := min(t.length, t.add.Size-t.size)
	span := fmt.Sprintf("%d-%d", t.size, t.size+length-1)
	request.Header.Set("Range", "bytes="+span)

	sent := time.Now()
	response, err := t.source.RoundTrip(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	responded := time.Now()
	if waited := responded.Sub(sent); t.roundTrip == 0 || waited < t.roundTrip {
		t.roundTrip = waited
	}

	switch {
	case response.StatusCode == http.StatusNotFound:
		return errAbsent
	case response.StatusCode != http.StatusPartialContent:
		return fmt.Errorf("the party responded with status %d", response.StatusCode)
	case response.ContentLength != length, response.Header.Get("Content-Range") != fmt.Sprintf("bytes %s/%d", span, t.add.Size):
		return fmt.Errorf("%w: it has another size", errAbsent)
	}

	n, err := io.Copy(out, response.Body)
	t.size += n
	t.length = nextRange(t.length, time.Since(responded), t.roundTrip)
	return err
}
