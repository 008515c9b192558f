package recordcmd

import (
	"bytes"
	"os"

	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
)

// sniffLength is the number of bytes at the start of a file that decide whether it is binary.
const sniffLength = 8 << 10

// isBinary reports whether a regular file does not begin like text. It does not move the file's offset.
func isBinary(f *os.File) bool {
	start := make([]byte, sniffLength)
	n, _ := f.ReadAt(start, 0) // a pipe counts as text
	start = start[:n]

	isUTF16 := bytes.HasPrefix(start, []byte("\xff\xfe")) || bytes.HasPrefix(start, []byte("\xfe\xff"))
	return bytes.HasPrefix(start, []byte("%PDF-")) || (bytes.IndexByte(start, 0) >= 0 && !isUTF16)
}

// adviseFileAdd points to "file add" in the error of a binary file from which nothing was stored. It
// keeps the reason and the exit code. unreadable says whether err is about the file as a whole, and so
// already says what the file is.
func adviseFileAdd(name string, err error, unreadable bool) error {
	p := *explain.Error(err)
	if p.Class != problem.ClassBad {
		return err
	}

	if !unreadable {
		p.Message = name + " is a binary file, and has no records"
	} else if p.Hint != "" {
		return err // such as the advice to unpack it
	}
	p.Hint = "to notarise or share it, add it as a file"
	return p.Try(problem.AddFile, name)
}
