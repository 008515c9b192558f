package audit

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"os"
)

// An audit reads its source once, but must later look up the hashes and citations of earlier entries. It
// keeps them in tables of fixed-size rows, whose pages go to a temporary file once they exceed a budget.
// Lookups follow the logs in order, so a small cache serves nearly all of them.

// scratchLimits bounds the memory of a [scratch].
type scratchLimits struct {
	pageRows int // rows per page
	resident int // bytes of pages that are kept in memory before the file is used
	cached   int // pages of the file that are cached
}

// defaultLimits is a variable so that tests can make every audit use the file.
var defaultLimits = scratchLimits{pageRows: 512, resident: 16 << 20, cached: 512}

// scratch stores the full pages of an audit's tables.
type scratch struct {
	scratchLimits
	dirs []string // where the file may be created, the best place first

	size   int64            // of all pages; a page is identified by its offset
	memory map[int64][]byte // the pages that are not in the file
	cache  map[int64][]byte
	file   *os.File
	linked bool // the file still has a name

	writeErr error // why further pages stay in memory
	readErr  error // the first failed read, which invalidates the audit
}

// pageRef locates a stored page.
type pageRef struct {
	offset   int64
	checksum uint32
}

func newScratch(dirs ...string) *scratch {
	return &scratch{
		scratchLimits: defaultLimits,
		dirs:          append(dirs, os.TempDir()),
		memory:        map[int64][]byte{},
		cache:         map[int64][]byte{},
	}
}

// put stores a page, which the caller must not modify afterwards.
func (s *scratch) put(page []byte) pageRef {
	ref := pageRef{s.size, crc32.ChecksumIEEE(page)}
	s.size += int64(len(page))

	if s.size > int64(s.resident) && s.writeErr == nil {
		if s.writeErr = s.write(page, ref.offset); s.writeErr == nil {
			return ref
		}
	}
	s.memory[ref.offset] = page
	return ref
}

// get returns a stored page of the given size. After a failure it returns nil, and sets s.readErr.
func (s *scratch) get(ref pageRef, size int) []byte {
	if page, ok := s.memory[ref.offset]; ok {
		return page
	}
	if page, ok := s.cache[ref.offset]; ok {
		return page
	}

	page := make([]byte, size)
	_, err := s.file.ReadAt(page, ref.offset)
	if err == nil && crc32.ChecksumIEEE(page) != ref.checksum {
		err = fmt.Errorf("%s has changed", s.file.Name())
	}
	if err != nil {
		s.readErr = cmp.Or(s.readErr, fmt.Errorf("read the audit's temporary file: %w", err))
		return nil
	}

	if len(s.cache) >= s.cached {
		clear(s.cache)
	}
	s.cache[ref.offset] = page
	return page
}

// check returns an error if the audit has read wrong data from the file, and warns if it needed memory.
func (s *scratch) check(r *Report) error {
	if s.writeErr != nil {
		r.warn(WarnMemory, "the audit is complete, but used memory instead of a temporary file: %v", s.writeErr)
	}
	return s.readErr
}

// close deletes the file. Nothing in it is needed any more, so errors do not matter.
func (s *scratch) close() {
	if s.file != nil {
		_ = s.file.Close()
	}
	if s.linked {
		_ = os.Remove(s.file.Name())
	}
}

// table is an append-only list of rows of one size.
type table struct {
	scratch *scratch
	width   int // bytes per row
	rows    uint64
	pages   []pageRef
	tail    []byte // the rows after the full pages
}

func (s *scratch) newTable(width int) table { return table{scratch: s, width: width} }

func (t *table) add(row []byte) {
	t.tail = append(t.tail, row...)
	t.rows++

	if size := t.width * t.scratch.pageRows; len(t.tail) == size {
		t.pages = append(t.pages, t.scratch.put(t.tail))
		t.tail = make([]byte, 0, size)
	}
}

// row returns row i, or zeros if the temporary file is unreadable.
func (t *table) row(i uint64) []byte {
	perPage := uint64(t.scratch.pageRows)
	page := t.tail
	if n := i / perPage; n < uint64(len(t.pages)) {
		page = t.scratch.get(t.pages[n], t.width*t.scratch.pageRows)
	}
	if page == nil {
		return make([]byte, t.width)
	}
	return page[int(i%perPage)*t.width:][:t.width]
}
