package inflight

import (
	"bytes"
	"context"
	"errors"
	"io"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"
)

const batch = 4 << 20

const slowBytes = bufferBytes / 2

func receive(b *Budget, size int) (*Body, error) {
	return b.Receive(bytes.NewReader(make([]byte, size)), func() {})
}

// stall starts an upload that sends some bytes and then nothing. The channel receives its error.
func stall(t *testing.T, b *Budget, sent int) <-chan error {
	rest, writer := io.Pipe()
	interrupt := func() { _ = writer.CloseWithError(context.DeadlineExceeded) }
	t.Cleanup(interrupt)

	ended := make(chan error, 1)
	go func() {
		_, err := b.Receive(io.MultiReader(bytes.NewReader(make([]byte, sent)), rest), interrupt)
		ended <- err
	}()
	synctest.Wait()
	return ended
}

func TestBodyArrivesWholeOrFails(t *testing.T) {
	b := NewBudget()
	for _, size := range []int{0, chunkBytes, chunkBytes + 1, 3*chunkBytes + 1, 3*chunkBytes + 7} {
		sent := bytes.Repeat([]byte("0123456"), size/7+1)[:size]
		body, err := b.Receive(iotest.HalfReader(bytes.NewReader(sent)), nil)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := body.AwaitTurn(t.Context()); err != nil || !bytes.Equal(got, sent) {
			t.Errorf("sent %d bytes, got %d and the error %v", size, len(got), err)
		}
		body.Release()
		body.Release()

		cut := io.MultiReader(bytes.NewReader(sent), iotest.ErrReader(io.ErrUnexpectedEOF))
		if _, err := b.Receive(cut, nil); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("a body that is cut off after %d bytes gives the error %v", size, err)
		}
	}
	if b.bodies.used != 0 || len(b.bodies.moving) != 0 || !b.turns.TryAcquire(turnBytes) {
		t.Errorf("the budget is not free again: %d bytes are charged", b.bodies.used)
	}
}

func TestFullBufferRefusesOnlyLargeBodies(t *testing.T) {
	b := NewBudget()
	var held []*Body
	for {
		body, err := receive(b, batch)
		if errors.Is(err, ErrBusy) {
			break
		}
		if held = append(held, body); len(held)*batch > bufferBytes {
			t.Fatalf("%d batches are buffered", len(held))
		}
	}

	if _, err := receive(b, chunkBytes); err != nil {
		t.Errorf("a small body: %v", err)
	}
	for _, body := range held {
		body.Release()
	}
	if _, err := receive(b, bufferBytes+1); err != nil {
		t.Errorf("a body larger than the free buffer: %v", err)
	}
}

func TestTurnsAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := NewBudget()
		await := func() (*Body, error) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			body, _ := receive(b, batch)
			_, err := body.AwaitTurn(ctx)
			return body, err
		}

		stream := b.NewStream()
		for range turnBytes / batch {
			if err := stream.AwaitTurn(t.Context(), batch); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := await(); !errors.Is(err, ErrBusy) {
			t.Fatalf("while a stream has all turns: got %v", err)
		}

		if err := b.NewStream().AwaitTurn(t.Context(), 1000); err != nil {
			t.Fatalf("a single small item: %v", err)
		}

		stream.EndTurn()
		waiting, err := await()
		if err != nil {
			t.Fatalf("after an item was answered: %v", err)
		}
		waiting.EndTurn()
		stream.Close()
		if !b.turns.TryAcquire(turnBytes) {
			t.Error("some turns are still taken")
		}
	})
}

func TestSlowUploadsLockNobodyOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := NewBudget()
		for range 200 {
			stall(t, b, 1000)
		}
		first := stall(t, b, batch-2*chunkBytes)
		for b.bodies.used+batch <= bufferBytes {
			time.Sleep(time.Millisecond)
			stall(t, b, batch-2*chunkBytes)
		}
		time.Sleep(slowAfter)

		for range (bufferBytes-slowBytes)/batch - 1 {
			if _, err := receive(b, batch); err != nil {
				t.Fatal(err)
			}
		}
		if err := <-first; !errors.Is(err, ErrBusy) {
			t.Errorf("the upload that stalled first ends with %v", err)
		}
		if len(b.bodies.moving) < slowBytes/batch-1 {
			t.Errorf("only %d slow uploads are left", len(b.bodies.moving))
		}
	})
}
