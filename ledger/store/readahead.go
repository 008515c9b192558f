package store

import "iter"

// Batches splits entries into batches of the given size and yields prepare's result for each. The
// stages are pipelined: while the caller handles one batch, the next is prepared and a third is
// read, with at most four extra batches in memory. If expected is less than size, the stages run
// sequentially, which is cheaper. An error ends the sequence, after the entries that precede it.
func Batches[T any](entries iter.Seq2[HeldEntry, error], expected uint64, size int, prepare func([]HeldEntry) T) iter.Seq2[T, error] {
	batches := chunks(entries, size)
	if expected < uint64(size) {
		return mapBatches(batches, prepare)
	}
	return readAhead(mapBatches(readAhead(batches), prepare))
}

// mapBatches yields prepare's result for each batch.
func mapBatches[T any](batches iter.Seq2[[]HeldEntry, error], prepare func([]HeldEntry) T) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for batch, err := range batches {
			var prepared T
			if err == nil {
				prepared = prepare(batch)
			}
			if !yield(prepared, err) {
				return
			}
		}
	}
}

// chunks splits a sequence into batches.
func chunks(entries iter.Seq2[HeldEntry, error], size int) iter.Seq2[[]HeldEntry, error] {
	return func(yield func([]HeldEntry, error) bool) {
		batch := make([]HeldEntry, 0, min(size, 64))
		for e, err := range entries {
			if err != nil {
				if len(batch) == 0 || yield(batch, nil) {
					yield(nil, err)
				}
				return
			}
			if batch = append(batch, e); len(batch) == size {
				if !yield(batch, nil) {
					return
				}
				batch = make([]HeldEntry, 0, size)
			}
		}
		if len(batch) > 0 {
			yield(batch, nil)
		}
	}
}

// readAhead runs items in a separate goroutine, reading up to two items ahead of the caller. An error
// ends the sequence.
func readAhead[T any](items iter.Seq2[T, error]) iter.Seq2[T, error] {
	type item struct {
		value T
		err   error
	}
	return func(yield func(T, error) bool) {
		read, stop, stopped := make(chan item, 1), make(chan struct{}), make(chan struct{})
		defer func() {
			close(stop)
			<-stopped // the sequence may use resources that the caller is about to close
		}()
		go func() {
			defer close(stopped)
			defer close(read)
			for value, err := range items {
				select {
				case read <- item{value, err}:
				case <-stop:
					return
				}
			}
		}()
		for i := range read {
			if !yield(i.value, i.err) || i.err != nil {
				return
			}
		}
	}
}
