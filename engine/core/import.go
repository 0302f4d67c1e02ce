package core

import (
	"encoding/binary"
	"math"

	"github.com/zeebo/xxh3"

	"anabranch.dev/engine/core/internal/keymeta"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// importer is the part that takes in a shard from another group; [mover] describes the
// protocol. It copies rows of all tables, but only into a shard that the group does not own.
//
// Invariants: pieces are stored once, in order and byte for byte, whichever tables this build
// knows. A cancelled move stays cancelled. The group takes the shard over only when it is
// complete, and log time, watermarks and broadcast tables are not behind the old group's.
type importer struct {
	*txn
	placement  *placement
	lanes      *lanes
	watermarks *watermarks
	erasures   *erasures
	broadcasts *broadcasts
	caches     *shardCaches
}

// Import is one piece of an incoming shard, or the cancellation of its move.
type Import struct {
	ID      string      `v:"id"` // for the reply
	Shard   uint64      `v:"shard"`
	From    uint64      `v:"from"` // group
	Move    uint64      `v:"move"`
	Version uint64      `v:"version"`
	Number  uint64      `v:"number"` // from 1
	Rows    []ImportRow `v:"rows"`
	Hi      uint64      `v:"hi"` // with Lo, the checksum of Rows
	Lo      uint64      `v:"lo"`
	Holds   []watermark `v:"holds"` // in the first piece; see [Departure]
	Last    *ImportEnd  `v:"last"`  // in the last piece, instead of rows
	Cancel  bool        `v:"cancel"`
}

// ImportRow is a row in its stored form.
type ImportRow struct {
	Stage   uint64     `v:"stage"`
	Key     string     `v:"key"`
	Table   uint64     `v:"table"`
	Row     string     `v:"row"`
	Expires state.Time `v:"expires"`
	Value   []byte     `v:"value"`
}

// ImportEnd holds the count and checksum of all rows, and how far the old group had got.
type ImportEnd struct {
	Rows    uint64              `v:"rows"`
	Hi      uint64              `v:"hi"`
	Lo      uint64              `v:"lo"`
	LogTime state.Time          `v:"log_time"`
	Heard   []broadcastPosition `v:"heard"`
	Marks   []watermark         `v:"marks"`
}

// AddRow adds a row to the count and the checksum. That is the sum of the rows' XXH3-128 hashes, so it does not depend on
// how they are cut into pieces. What is hashed has the lengths, so that different rows give different bytes:
//
//	stage | table | expiry | length of key | length of row key (8 bytes each, big endian) | key | row key | value
func (e *ImportEnd) AddRow(r *ImportRow) {
	b := make([]byte, 0, 64+len(r.Key)+len(r.Row)+len(r.Value))
	for _, n := range []uint64{r.Stage, r.Table, uint64(r.Expires), uint64(len(r.Key)), uint64(len(r.Row))} {
		b = binary.BigEndian.AppendUint64(b, n)
	}
	b = append(append(append(b, r.Key...), r.Row...), r.Value...)
	sum := state.Digest{Hi: e.Hi, Lo: e.Lo}.Add(state.Digest(xxh3.Hash128(b)))
	e.Rows, e.Hi, e.Lo = e.Rows+1, sum.Hi, sum.Lo
}

// Departure is what the new group needs from the old one besides the shard's rows.
type Departure struct {
	Holds []watermark // where the shard's partitions hold the watermarks back
	End   ImportEnd   // without count and checksum
}

// Codes that refuse an import.
const (
	CodeNotYet        = "not_yet"        // this group is behind the old one; retry soon
	CodeImportNumber  = "import_number"  // another piece is next; see [Core.Moves]
	CodeImportBarred  = "import_barred"  // the move was cancelled or superseded
	CodeImportOver    = "import_over"    // the shard has already arrived
	CodeImportDamaged = "import_damaged" // the rows are not those that were sent
	CodeImportErased  = "import_erased"  // its dead letters may mention someone erased meanwhile
)

func (im *importer) applyImport(piece *Import) (code string) {
	if piece.Shard >= uint64(im.cfg.Shards) || im.cfg.Clock == ClockReplay {
		return "shard_unknown"
	}
	s, id := state.Shard(piece.Shard), moveID{piece.Version, piece.Move}
	switch m := im.placement.moves[s]; {
	case id.version <= im.placement.versionOf(s):
		return CodeImportOver
	case !im.placement.lastCancelled(s).isBefore(id):
		return CodeImportBarred
	case piece.Cancel:
		return im.cancelImport(s, id)
	case im.placement.ownsShard(s) || m != nil && m.Phase == PhaseSweeping:
		return CodeNotYet // older rows of the shard are still here
	case m == nil && piece.Number == 1:
		im.beginImport(s, piece)
	case m == nil:
		return CodeImportNumber
	case id.isBefore(m.moveID()):
		return CodeImportBarred
	case id != m.moveID(): // the rows of an earlier move must be swept first
		im.cancelImport(s, m.moveID())
		return CodeNotYet
	case piece.Number != m.Next:
		return CodeImportNumber
	}
	if piece.Last != nil {
		return im.finishImport(s, piece.Last)
	}
	return im.storePiece(s, piece)
}

func (im *importer) beginImport(s state.Shard, first *Import) {
	im.placement.setMove(s, moveRow{Phase: PhaseImporting, From: first.From, To: uint64(im.cfg.Group), Move: first.Move,
		Version: first.Version, Index: im.index, Next: 1, Holds: first.Holds})
	im.watermarks.applyHolds(first.Holds)
}

func (im *importer) storePiece(s state.Shard, piece *Import) (code string) {
	var got ImportEnd
	for i := range piece.Rows {
		got.AddRow(&piece.Rows[i])
	}
	if got.Hi != piece.Hi || got.Lo != piece.Lo {
		return CodeImportDamaged
	}
	if code := im.checkRowLevels(piece.Rows); code != "" {
		return code
	}
	for _, r := range piece.Rows {
		id := state.CellID{Shard: s, Stage: state.StageID(r.Stage), Key: r.Key}
		im.store.Put(state.StoredRow{Cell: id, Table: state.TableID(r.Table), Row: r.Row, Expires: r.Expires, Value: r.Value})
		if r.Table == uint64(keymeta.TabCell.ID) && !planted.Is("core: imported cell gets no reminder") {
			im.caches.timers.remindOfImport(id)
		}
	}
	m := *im.placement.moves[s]
	sum := state.Digest{Hi: m.Hi, Lo: m.Lo}.Add(state.Digest{Hi: got.Hi, Lo: got.Lo})
	m.Next, m.Rows, m.Hi, m.Lo = m.Next+1, m.Rows+got.Rows, sum.Hi, sum.Lo
	im.placement.setMove(s, m)
	return ""
}

// Below feature.RowHeaderCheck a row with an unreadable header does not refuse its piece. It is left to
// [state.Store.Put], as older builds leave it.

// checkRowLevels delays a piece with rows of a later feature level, which would lose their
// newer fields here. That happens because groups are raised one after the other.
func (im *importer) checkRowLevels(rows []ImportRow) (code string) {
	for _, r := range rows {
		switch level, err := readRowLevel(im.cfg.Codec, r.Value); {
		case err != nil && im.level >= feature.RowHeaderCheck:
			return CodeImportDamaged
		case level > im.level && uint64(im.level) < im.cfg.Knows:
			return CodeNotYet
		}
	}
	return ""
}

// readRowLevel returns the feature level in the header of an encoded value of any type.
func readRowLevel(codec state.Codec, value []byte) (uint8, error) {
	var probe levelProbe
	// Once the probe is visited the header is good, and Decode only objects to unread fields.
	if err := codec.Decode(value, &probe); err != nil && !probe.visited {
		return 0, err
	}
	return probe.level, nil
}

type levelProbe struct {
	level   uint8
	visited bool
}

func (p *levelProbe) Visit(v state.Visitor) { p.level, p.visited = v.Level(), true }

// finishImport takes the shard over, once the invariants allow it.
func (im *importer) finishImport(s state.Shard, end *ImportEnd) (code string) {
	m := im.placement.moves[s]
	switch {
	case m.Rows != end.Rows || m.Hi != end.Hi || m.Lo != end.Lo:
		return CodeImportDamaged
	case im.erasures.mayHaveMissed(s, end.LogTime):
		return CodeImportErased
	case im.logTime < end.LogTime, im.broadcasts.isBehind(end.Heard), im.watermarks.isBehind(end.Marks),
		im.watermarks.hasUnacked(m.Index):
		return CodeNotYet
	}
	im.watermarks.releaseHolds(m.Holds)
	im.placement.deleteMove(s)
	im.placement.setOwner(s, uint64(im.cfg.Group), m.Version)
	im.watermarks.recountUnacked()
	im.caches.loadShard(s)
	im.caches.resumeShard(s)
	head := im.caches.outboxHead(s)
	im.addShardChange(ShardChange{Shard: s, Change: ShardArrived, Acked: head.Acked, End: head.Next - 1})
	im.announceOwnership(s)
	return ""
}

func (im *importer) announceOwnership(s state.Shard) {
	version := state.Time(min(im.placement.versionOf(s), math.MaxInt64))
	for g := range im.otherGroups {
		im.lanes.sendMessage(im.lanes.laneToGroup(g), &Message{Kind: KindPlaced, Port: uint64(s), Depth: uint64(im.cfg.Group), Time: version})
	}
}

// cancelImport refuses all further pieces of a move and of earlier ones. Imported rows will
// be swept; rows from a time when the group owned the shard are not touched.
func (im *importer) cancelImport(s state.Shard, id moveID) (code string) {
	m := im.placement.findMove(s, PhaseImporting)
	if m != nil && id.isBefore(m.moveID()) {
		return CodeImportBarred // the later move continues
	}
	im.placement.setLastCancelled(s, id)
	if m != nil {
		im.watermarks.releaseHolds(m.Holds)
		im.addShardChange(ShardChange{Shard: s, Change: ShardRefused})
		im.markForSweep(s, m)
	}
	return ""
}

func (im *importer) markForSweep(s state.Shard, m *moveRow) {
	im.placement.setMove(s, moveRow{Phase: PhaseSweeping, From: m.From, To: m.To, Move: m.Move, Version: m.Version})
}

// restartImports is for a recovered cluster, in which other groups may have lost entries.
// Cancellations are forgotten, because they could refuse new moves. Unfinished imports start
// over. Finished ones are announced again, because the old group may not remember them.
func (im *importer) restartImports() {
	for s := range state.Shard(im.cfg.Shards) {
		if im.placement.lastCancelled(s).version > 0 {
			im.placement.setLastCancelled(s, moveID{})
		}
		if m := im.placement.findMove(s, PhaseImporting); m != nil {
			im.markForSweep(s, m)
		}
		if im.placement.ownsShard(s) && im.placement.versionOf(s) > 0 {
			im.announceOwnership(s)
		}
	}
}
