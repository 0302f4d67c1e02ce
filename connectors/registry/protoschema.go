package registry

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"slices"

	"github.com/bufbuild/protocompile"
	"github.com/bufbuild/protocompile/parser"
	"github.com/bufbuild/protocompile/reporter"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
)

func compileProtobuf(files []file) (decodeFunc, error) {
	l := protoLoader{files: files, loaded: map[string]*protoFile{}}
	l.loadFile(files[len(files)-1].name)
	resolve := func(name string) (protocompile.SearchResult, error) {
		if f := l.loaded[name]; f != nil {
			return protocompile.SearchResult{Proto: f.descriptor}, f.err
		}
		return protocompile.SearchResult{}, protoregistry.NotFound
	}
	compiler := protocompile.Compiler{Resolver: protocompile.WithStandardImports(protocompile.ResolverFunc(resolve)), MaxParallelism: 1}
	// Not the caller's context: if that ended, a good schema would count as invalid.
	compiled, err := compiler.Compile(context.Background(), files[len(files)-1].name)
	if err != nil {
		return nil, err
	}
	root, err := rebuildFile(compiled[0], new(protoregistry.Files))
	if err != nil {
		return nil, err
	}
	return func(dst []byte, p payload) ([]byte, string, error) { return appendProtobuf(dst, p, root) }, nil
}

// protoLoader parses and checks a schema's files before the compiler links any, since the work of linking
// one depends on those that it imports.
type protoLoader struct {
	files   []file
	loaded  map[string]*protoFile // by name
	size    schemaSize
	linking linkCheck
}

// protoFile is a parsed file. Its error is left for the compiler to report, which may have a file of that name itself.
type protoFile struct {
	descriptor *descriptorpb.FileDescriptorProto
	err        error
	reexported int // its public imports and theirs, once for each way to them
}

func (l *protoLoader) loadFile(name string) *protoFile {
	if f := l.loaded[name]; f != nil { // In a cycle it is not complete, but the compiler refuses that.
		return f
	}
	f := new(protoFile)
	l.loaded[name] = f
	text, ok := builtinFiles[name]
	if i := slices.IndexFunc(l.files, func(f file) bool { return f.name == name }); i >= 0 {
		text = l.files[i].text
	} else if !ok {
		f.err = errors.New("an import is not among the schema's references: " + name)
		return f
	}
	f.descriptor, f.err = parseProtobuf(name, text, &l.size)
	if f.err == nil {
		f.err = l.checkLinking(f)
	}
	return f
}

// checkLinking loads a file's imports, and refuses it if it would take too long to link.
func (l *protoLoader) checkLinking(f *protoFile) error {
	public := map[int32]bool{}
	for _, i := range f.descriptor.PublicDependency {
		public[i] = true
	}
	imports := 0
	for i, name := range f.descriptor.Dependency {
		ways := 1 + l.loadFile(name).reexported
		imports += ways
		if imports > maxImports {
			return errTooManyImports
		}
		if public[int32(i)] {
			f.reexported += ways
		}
	}
	return l.linking.checkFile(f.descriptor, imports)
}

// rebuildFile replaces the compiler's descriptors by Google's, which have their answers computed beforehand.
func rebuildFile(f protoreflect.FileDescriptor, done *protoregistry.Files) (protoreflect.FileDescriptor, error) {
	if rebuilt, err := done.FindFileByPath(f.Path()); err == nil {
		return rebuilt, nil
	}
	for i := range f.Imports().Len() {
		if _, err := rebuildFile(f.Imports().Get(i).FileDescriptor, done); err != nil {
			return nil, err
		}
	}
	rebuilt, err := protodesc.NewFile(protodesc.ToFileDescriptorProto(f), done)
	if err != nil {
		return nil, err
	}
	return rebuilt, done.RegisterFile(rebuilt)
}

// parseProtobuf reads a file's source, or its descriptor in base64, which some clients register instead.
func parseProtobuf(name, text string, size *schemaSize) (*descriptorpb.FileDescriptorProto, error) {
	if b, err := base64.StdEncoding.DecodeString(text); err == nil {
		f := new(descriptorpb.FileDescriptorProto)
		if err := size.addDescriptor(b, f.ProtoReflect().Descriptor(), 0); err != nil {
			return nil, err
		}
		err := proto.Unmarshal(b, f)
		f.Name = &name
		fillJSONNames(f)
		return f, err
	}
	source, err := size.addProtoSource(text)
	if err != nil {
		return nil, err
	}
	faults := reporter.NewHandler(nil)
	tree, err := parser.Parse(name, bytes.NewReader(splitReserved(source)), faults)
	if err != nil {
		return nil, err
	}
	if err := checkFieldNames(tree); err != nil {
		return nil, err
	}
	// Validation is left to rebuildFile. Here it would refuse the option map_entry, which Confluent's serializer spells out.
	parsed, err := parser.ResultFromAST(tree, false, faults)
	if err != nil {
		return nil, err
	}
	dropCustomOptions(parsed.FileDescriptorProto().ProtoReflect())
	moveMapEntriesLast(parsed.FileDescriptorProto().MessageType)
	repairSource(parsed.FileDescriptorProto())
	return parsed.FileDescriptorProto(), nil
}

// moveMapEntriesLast moves the messages that the parser has made for maps out of the way,
// because a record's indexes count only those in the schema's text.
func moveMapEntriesLast(messages []*descriptorpb.DescriptorProto) {
	declared := 0
	for i, m := range messages {
		if !m.GetOptions().GetMapEntry() {
			moveMapEntriesLast(m.NestedType)
			messages[declared], messages[i] = m, messages[declared]
			declared++
		}
	}
}

// dropCustomOptions removes options such as (confluent.field_meta). They don't change how a
// record is read, and registries accept them without their definitions.
func dropCustomOptions(m protoreflect.Message) {
	if r, ok := m.Interface().(*descriptorpb.DescriptorProto_ExtensionRange); ok {
		r.Options = nil // Extensions are not read, and one list of options would be gone through for each of its ranges.
	}
	for field, v := range m.Range {
		switch {
		case field.Message() == nil:
		case !field.IsList():
			dropCustomOptions(v.Message())
		default:
			list, kept := v.List(), 0
			for i := range list.Len() {
				item := list.Get(i)
				if o, ok := item.Message().Interface().(*descriptorpb.UninterpretedOption); !ok || !o.Name[0].GetIsExtension() {
					dropCustomOptions(item.Message())
					list.Set(kept, item)
					kept++
				}
			}
			list.Truncate(kept)
		}
	}
}

const (
	proto3     = `syntax = "proto3"; `
	googleType = proto3 + `package google.type; `
)

// builtinFiles are what registries let a schema import without a reference, besides google/protobuf.
var builtinFiles = map[string]string{
	"confluent/meta.proto":          proto3, // only options
	"buf/validate/validate.proto":   proto3,
	"confluent/type/decimal.proto":  proto3 + `package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }`,
	"confluent/types/decimal.proto": proto3 + `import public "confluent/type/decimal.proto";`,

	"google/type/date.proto":           googleType + `message Date { int32 year = 1; int32 month = 2; int32 day = 3; }`,
	"google/type/decimal.proto":        googleType + `message Decimal { string value = 1; }`,
	"google/type/expr.proto":           googleType + `message Expr { string expression = 1; string title = 2; string description = 3; string location = 4; }`,
	"google/type/fraction.proto":       googleType + `message Fraction { int64 numerator = 1; int64 denominator = 2; }`,
	"google/type/latlng.proto":         googleType + `message LatLng { double latitude = 1; double longitude = 2; }`,
	"google/type/localized_text.proto": googleType + `message LocalizedText { string text = 1; string language_code = 2; }`,
	"google/type/money.proto":          googleType + `message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }`,
	"google/type/quaternion.proto":     googleType + `message Quaternion { double x = 1; double y = 2; double z = 3; double w = 4; }`,
	"google/type/timeofday.proto":      googleType + `message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }`,
	"google/type/calendar_period.proto": googleType + `enum CalendarPeriod { CALENDAR_PERIOD_UNSPECIFIED = 0;
		DAY = 1; WEEK = 2; FORTNIGHT = 3; MONTH = 4; QUARTER = 5; HALF = 6; YEAR = 7; }`,
	"google/type/color.proto": googleType + `import "google/protobuf/wrappers.proto";
		message Color { float red = 1; float green = 2; float blue = 3; google.protobuf.FloatValue alpha = 4; }`,
	"google/type/datetime.proto": googleType + `import "google/protobuf/duration.proto"; message TimeZone { string id = 1; string version = 2; }
		message DateTime { int32 year = 1; int32 month = 2; int32 day = 3; int32 hours = 4; int32 minutes = 5; int32 seconds = 6;
		int32 nanos = 7; oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; } }`,
	"google/type/dayofweek.proto": googleType + `enum DayOfWeek { DAY_OF_WEEK_UNSPECIFIED = 0;
		MONDAY = 1; TUESDAY = 2; WEDNESDAY = 3; THURSDAY = 4; FRIDAY = 5; SATURDAY = 6; SUNDAY = 7; }`,
	"google/type/interval.proto": googleType + `import "google/protobuf/timestamp.proto";
		message Interval { google.protobuf.Timestamp start_time = 1; google.protobuf.Timestamp end_time = 2; }`,
	"google/type/month.proto": googleType + `enum Month { MONTH_UNSPECIFIED = 0; JANUARY = 1; FEBRUARY = 2; MARCH = 3; APRIL = 4;
		MAY = 5; JUNE = 6; JULY = 7; AUGUST = 8; SEPTEMBER = 9; OCTOBER = 10; NOVEMBER = 11; DECEMBER = 12; }`,
	"google/type/phone_number.proto": googleType + `message PhoneNumber { message ShortCode { string region_code = 1; string number = 2; }
		oneof kind { string e164_number = 1; ShortCode short_code = 2; } string extension = 3; }`,
	"google/type/postal_address.proto": googleType + `message PostalAddress { int32 revision = 1; string region_code = 2;
		string language_code = 3; string postal_code = 4; string sorting_code = 5; string administrative_area = 6; string locality = 7;
		string sublocality = 8; repeated string address_lines = 9; repeated string recipients = 10; string organization = 11; }`,
}
