// Package shardrpc contains the messages that move a shard. The course supplies such a package.
package shardrpc

import (
	"6.5840/kvsrv1/rpc"
	"6.5840/shardkv1/shardcfg"
)

// Each request has the number of the configuration for which the shard moves.
type (
	FreezeShardArgs struct {
		Shard shardcfg.Tshid
		Num   shardcfg.Tnum
	}
	InstallShardArgs struct {
		Shard shardcfg.Tshid
		Num   shardcfg.Tnum
		State []byte
	}
	DeleteShardArgs FreezeShardArgs

	FreezeShardReply struct {
		State []byte
		Err   rpc.Err
	}
	InstallShardReply struct{ Err rpc.Err }
	DeleteShardReply  struct{ Err rpc.Err }
)
