package sheet

import (
	"errors"
	"fmt"
)

// Limits of a table. A workbook is compressed, and repeats cells and rows by reference, so a tiny
// file can describe a huge table. Each limit is checked before the memory is allocated.
const (
	maxUnpacked = 256 << 20 // bytes of XML read from a workbook; they are streamed, not kept
	maxSheets   = 1000
	maxParts    = 10_000 // files in a workbook's zip archive
	maxFormats  = 1000   // distinct number formats; Excel allows about 250
	maxStyles   = 1 << 16
	maxColumns  = 1000
	maxLines    = 1 << 20 // rows of a sheet, as in Excel

	maxPiece      = 1 << 20 // bytes of one CSV row, one cell, or one XML tag or text
	maxDepth      = 100     // nesting of XML elements
	maxAttributes = 1000    // of one XML element
)

// TextLimit is the greatest size in bytes of the text of all sheets, and of the shared strings.
type TextLimit int

// A node must keep running whatever is uploaded. A command has its memory to itself.
const (
	UploadLimit  TextLimit = 64 << 20
	CommandLimit TextLimit = 256 << 20
)

// cells returns the greatest number of cells with a value, and of shared strings.
func (l TextLimit) cells() int { return int(l) / 8 }

// errLimit reports that a workbook exceeds a limit. Callers of the package get [largeWorkbook].
var errLimit = errors.New("workbook exceeds a limit")

func largeWorkbook(maxText TextLimit) *FileError {
	return Unreadable(
		fmt.Sprintf("this workbook is too large: the limits are %d MB unpacked, %d MB of text, %d sheets, %d rows, %d columns and %d MB in one cell",
			maxUnpacked>>20, maxText>>20, maxSheets, maxLines, maxColumns, maxPiece>>20),
		"keep the table alone, or "+saveAsCSV,
	)
}
