package book

// Rehearse is a dry run of a sequence of unwritten events. It calls f with a copy of the book and a
// function play, which is like [Book.Try] on the copy but also applies the event unless it is
// refused. A note is never refused, and counts as the writer's. Neither the copy nor play may be used
// after f returns.
func (v *Book) Rehearse(f func(copied *Book, play func(Event) Outcome)) {
	b, newest := v.books, v.books.events[v.last]
	written := len(b.events)
	defer func() {
		clear(b.events[written:])
		b.events = b.events[:written]
	}()
	copied := &Book{ID: v.ID, books: b, domain: v.domain, state: b.replay(b.books[v.ID], newest.id)}
	shown := copied
	if h := v.history; h != nil {
		if joined, _ := copied.join(h.earlier, h.network); joined != nil {
			shown = joined
		}
	}
	f(shown, func(e Event) Outcome {
		o := Outcome{Words: Catalogue[counted]}
		if !isNote(e.Body) {
			o = shown.Try(e)
		}
		if o.Class == Refused {
			return o
		}

		played := newest // borrow the newest event's position
		played.content, played.body = e.Content, e.Body
		b.events = append(b.events, played)
		i := uint32(len(b.events) - 1)
		if isNote(e.Body) {
			shown.rehearsedNotes = append(shown.rehearsedNotes, i)
			copied.rehearsedNotes = shown.rehearsedNotes
			return o
		}

		if copied.apply(i, &played); shown != copied {
			played.body = shown.resolve(e.Body, shown.offset())
			shown.apply(i+shown.offset(), &played)
			shown.last = i
		}
		return o
	})
}
