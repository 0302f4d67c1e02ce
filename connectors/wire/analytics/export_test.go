package analytics

const MaxSubjects = maxSubjects

var REES46Columns = rees46Columns
