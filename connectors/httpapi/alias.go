package httpapi

import (
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/connectors/httpapi/route"
)

// These names are declared by the children. They are repeated here so that a client of the routes of any
// plan needs only this package. The bodies that hold the types of retail's operators are in retailapi.
type (
	// Problem is [problem.Problem].
	Problem = problem.Problem
	// Token is [access.Token].
	Token = access.Token
	// Role is [access.Role].
	Role = access.Role
	// AuditFunc is [access.AuditFunc].
	AuditFunc = access.AuditFunc
	// ReadInput is [route.ReadInput].
	ReadInput = route.ReadInput
	// EventBody is [backend.EventBody].
	EventBody = backend.EventBody
	// ClusterBody is [clusterapi.ClusterBody].
	ClusterBody = clusterapi.ClusterBody
	// AlarmBody is [clusterapi.AlarmBody].
	AlarmBody = clusterapi.AlarmBody
	// NodeBody is [clusterapi.NodeBody].
	NodeBody = clusterapi.NodeBody
	// GroupBody is [clusterapi.GroupBody].
	GroupBody = clusterapi.GroupBody
	// CatchUpBody is [clusterapi.CatchUpBody].
	CatchUpBody = clusterapi.CatchUpBody
	// InputBody is [clusterapi.InputBody].
	InputBody = clusterapi.InputBody
	// ShardBody is [clusterapi.ShardBody].
	ShardBody = clusterapi.ShardBody
	// LayoutBody is [clusterapi.LayoutBody].
	LayoutBody = clusterapi.LayoutBody
	// ReplicaMoveBody is [clusterapi.ReplicaMoveBody].
	ReplicaMoveBody = clusterapi.ReplicaMoveBody
	// Finding is [clusterapi.Finding].
	Finding = clusterapi.Finding
	// SnapshotBody is [clusterapi.SnapshotBody].
	SnapshotBody = clusterapi.SnapshotBody
	// ErasuresBody is [clusterapi.ErasuresBody].
	ErasuresBody = clusterapi.ErasuresBody
	// TopicSettings is [clusterapi.TopicSettings].
	TopicSettings = clusterapi.TopicSettings
	// TopicBody is [clusterapi.TopicBody].
	TopicBody = clusterapi.TopicBody
	// TopicsBody is [clusterapi.TopicsBody].
	TopicsBody = clusterapi.TopicsBody
	// ImportBatch is [importbody.ImportBatch].
	ImportBatch = importbody.ImportBatch
	// ImportRow is [importbody.ImportRow].
	ImportRow = importbody.ImportRow
	// ImportLine is [importbody.ImportLine].
	ImportLine = importbody.ImportLine
	// ImportPart is [importbody.ImportPart].
	ImportPart = importbody.ImportPart
	// ImportAnswer is [importbody.ImportAnswer].
	ImportAnswer = importbody.ImportAnswer
	// ImportOutcome is [importbody.ImportOutcome].
	ImportOutcome = importbody.ImportOutcome
	// ImportShortage is [importbody.ImportShortage].
	ImportShortage = importbody.ImportShortage
)

// MaxImportRows is [importbody.MaxImportRows].
const MaxImportRows = importbody.MaxImportRows

// The outcomes of an [ImportOutcome].
const (
	ImportApplied   = importbody.ImportApplied
	ImportDuplicate = importbody.ImportDuplicate
	ImportRefused   = importbody.ImportRefused
	ImportValid     = importbody.ImportValid
	ImportAgain     = importbody.ImportAgain
)

// The roles of [access.Role].
const (
	RoleStock      = access.RoleStock
	RoleOrders     = access.RoleOrders
	RoleCustomers  = access.RoleCustomers
	RoleAct        = access.RoleAct
	RoleOperate    = access.RoleOperate
	RoleGuide      = access.RoleGuide
	RoleMarketer   = access.RoleMarketer
	RoleAgent      = access.RoleAgent
	RoleSupervisor = access.RoleSupervisor
)

// ListRoles returns the roles of a token with all rights.
func ListRoles() []Role { return access.ListRoles() }

// APISource is the source of events that name none.
const APISource = backend.APISource

// FeatureOff says that a feature is switched off.
type FeatureOff = route.FeatureOff
