package io.ukehi.node;

import static io.ukehi.Await.await;
import static io.ukehi.node.ContractNodes.ACCOUNTS;
import static io.ukehi.node.ContractNodes.assertNames;
import static io.ukehi.node.ContractNodes.assertStops;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.aeron.cluster.service.ClusteredServiceContainer.Context;
import io.ukehi.bridge.ScriptedService;
import io.ukehi.bridge.ServiceBridge;
import io.ukehi.kv.KvStateMachine;
import io.ukehi.replay.Replay;
import io.ukehi.statemachine.CommandHeader;
import io.ukehi.statemachine.ForwardingStateMachine;
import io.ukehi.statemachine.Reply;
import io.ukehi.statemachine.Services;
import io.ukehi.statemachine.SnapshotLoader;
import io.ukehi.statemachine.SnapshotWriter;
import io.ukehi.statemachine.StateMachine;
import io.ukehi.table.RefusedException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Each row breaks one rule for state machines on real nodes. Either that does no harm, or the node names the rule. The
 * manual's page on concepts lists the rules that no node can see.
 */
@Timeout(60)
class StateMachineContractTest
{
    private static final int TOO_LONG = SnapshotWriter.MAX_RECORD_LENGTH + 1;

    static final List<Named<ThrowingConsumer<ContractNodes>>> TASKS = List.of(
        rule("a task heeds false", nodes -> nodes.beginSnapshot(new PlainAccounts()
        {
            @Override
            boolean write(final SnapshotWriter writer, final int place)
            {
                super.write(writer, place);
                return true;
            }
        }).reports("said that it was done").hasLostNothing()),
        rule("a task does not skip the refused record", nodes -> nodes.beginSnapshot(new PlainAccounts()
        {
            @Override
            boolean write(final SnapshotWriter writer, final int place)
            {
                final boolean isWritten = super.write(writer, place);
                next += isWritten ? 0 : 1;
                return isWritten;
            }
        }).reports("write the same record first in the next call").hasLostNothing()),
        rule("a task does not wait for room", nodes -> nodes.beginSnapshot(new PlainAccounts()
        {
            @Override
            boolean write(final SnapshotWriter writer, final int place)
            {
                while (!super.write(writer, place))
                {
                    Thread.onSpinWait();
                }
                return true;
            }
        }).reports("went on writing").hasLostNothing()),
        rule("a refused record stays the same", nodes -> nodes.beginSnapshot(new PlainAccounts()
        {
            private long callCount;

            @Override
            boolean write(final SnapshotWriter writer, final int place)
            {
                row.putLong(Long.BYTES, callCount++);
                return super.write(writer, place);
            }
        }).reports("SnapshotWriter.write returned false").hasLostNothing()),
        rule("a task lets exceptions of write pass", nodes -> nodes.beginSnapshot(new PlainAccounts()
        {
            @Override
            boolean write(final SnapshotWriter writer, final int place)
            {
                try
                {
                    return 7 == place ? writer.write(row, 0, TOO_LONG) : super.write(writer, place);
                }
                catch (final RuntimeException ignore)
                {
                    return true;
                }
            }
        }).reports("has caught an exception of SnapshotWriter.write").hasLostNothing()),
        rule("a record has at most 4 MiB", nodes -> nodes.beginSnapshot(new PlainAccounts()
        {
            @Override
            boolean write(final SnapshotWriter writer, final int place)
            {
                return writer.write(row, 0, TOO_LONG);
            }
        }).stops("0 bytes to 4 MiB").hasLostNothing()),
        rule("a task may split a long record", nodes ->
            nodes.takeSnapshot(new SplitAccounts(0, 0)).launch(new SplitAccounts(0, 0)).isUnharmed(ACCOUNTS)),
        rule("the pieces of a record may have headers", nodes ->
            nodes.takeSnapshot(new SplitAccounts(4, 0)).launch(new SplitAccounts(4, 0)).isUnharmed(ACCOUNTS)),
        rule("a task writes all pieces of a record", nodes -> nodes.beginSnapshot(new SplitAccounts(0, 1))
            .reports("has caught an exception of SnapshotWriter.write").hasLostNothing()),
        rule("a task does not repeat accepted records", nodes -> nodes.beginSnapshot(new PlainAccounts()
        {
            @Override
            boolean write(final SnapshotWriter writer, final int place)
            {
                final boolean isWritten = super.write(writer, place);
                next -= isWritten ? 0 : 1;
                return isWritten;
            }
        }).reports("SnapshotWriter.write returned false").hasLostNothing()),
        rule("a task writes only during its calls", nodes -> nodes.beginSnapshot(new PlainAccounts()
        {
            private SnapshotWriter kept;

            @Override
            boolean writeRows(final SnapshotWriter writer)
            {
                kept = writer;
                return false;
            }

            @Override
            public int doBackgroundWork(final long nowNs)
            {
                if (null != kept)
                {
                    CompletableFuture.supplyAsync(() -> write(kept, 0)).exceptionally(thrown -> false).join();
                }
                return 0;
            }
        }).reports("on another thread").hasLostNothing()),
        rule("a task may wait for a thread that writes", nodes -> nodes.takeSnapshot(new PlainAccounts()
        {
            @Override
            boolean writeRows(final SnapshotWriter writer)
            {
                return CompletableFuture.supplyAsync(() -> super.writeRows(writer)).join();
            }
        }).launch(new PlainAccounts()).isUnharmed(ACCOUNTS)),
        rule("a writer is not used after its task", nodes ->
        {
            nodes.takeSnapshot(new PlainAccounts()
            {
                private SnapshotWriter kept;

                @Override
                boolean writeRows(final SnapshotWriter writer)
                {
                    kept = writer;
                    return super.writeRows(writer);
                }

                @Override
                void afterCommand(final UnsafeBuffer command, final Reply reply)
                {
                    if (null != kept)
                    {
                        write(kept, 0);
                    }
                    super.afterCommand(command, reply);
                }
            });
            nodes.stopsAtCommand("after the task's end");
            assertEquals(ACCOUNTS + 1, nodes.launch(new PlainAccounts()).open(0));
        }),
        rule("a task only reads the state", nodes -> nodes.beginSnapshot(new PlainAccounts.Digested()
        {
            @Override
            boolean writeRows(final SnapshotWriter writer)
            {
                while (!ids.isEmpty() && write(writer, 0))
                {
                    ids.removeFirst();
                }
                return ids.isEmpty();
            }
        }).stops("A snapshot task, onQuery and doBackgroundWork must only read the state").hasLostNothing()),
        rule("a digest may be slow", nodes ->
        {
            final AtomicInteger countAtEnd = new AtomicInteger();
            nodes.takeSnapshot(new PlainAccounts.Digested()
            {
                @Override
                public long stateDigest()
                {
                    if (StackWalker.getInstance().walk(
                        frames -> frames.anyMatch(frame -> frame.getClassName().endsWith(".FrozenState"))))
                    {
                        countAtEnd.incrementAndGet();
                    }
                    assertDoesNotThrow(() -> Thread.sleep(11));
                    return super.stateDigest();
                }
            });
            assertEquals(0, countAtEnd.get());
        }),
        rule("a task may offer records in vain", nodes -> nodes.takeSnapshot(new PlainAccounts()
        {
            @Override
            boolean writeRows(final SnapshotWriter writer)
            {
                final boolean isDone = super.writeRows(writer);
                IntStream.range(next, ids.size()).forEach(place -> write(writer, place));
                return isDone;
            }
        }).launch(new PlainAccounts()).isUnharmed(ACCOUNTS)),
        rule("a task may repeat a record cycles later", nodes -> nodes.takeSnapshot(new PlainAccounts()
        {
            private int callCount;

            @Override
            boolean writeRows(final SnapshotWriter writer)
            {
                return 0 == ++callCount % 3 && super.writeRows(writer);
            }
        }).launch(new PlainAccounts()).isUnharmed(ACCOUNTS)));

    static final List<Named<ThrowingConsumer<ContractNodes>>> LOADERS = List.of(
        rule("a loader keeps all records", nodes ->
        {
            nodes.takeSnapshot(new PlainAccounts.Digested()).launch(new PlainAccounts.Digested()
            {
                @Override
                public SnapshotLoader onLoadSnapshot()
                {
                    return (buffer, offset, length) -> {};
                }
            }).stops("the state that was loaded from it has digest");
            assertEquals(ACCOUNTS, nodes.launch(new PlainAccounts.Digested()).open(0));
        }),
        rule("a loader clears the state", nodes ->
        {
            nodes.takeSnapshot(new PlainAccounts.Digested()).launch(new PlainAccounts.Digested()
            {
                @Override
                public SnapshotLoader onLoadSnapshot()
                {
                    final SnapshotLoader loader = super.onLoadSnapshot();
                    ids.add(-1L);
                    return loader;
                }
            }).stops("the state that was loaded from it has digest");
            assertEquals(ACCOUNTS, nodes.launch(new PlainAccounts.Digested()).open(0));
        }),
        rule("a machine with snapshots has a loader", nodes ->
        {
            nodes.takeSnapshot(new PlainAccounts.Digested()).launch(new PlainAccounts.Digested()
            {
                @Override
                public SnapshotLoader onLoadSnapshot()
                {
                    return null;
                }
            }).stops("must return a loader");
            assertEquals(ACCOUNTS, nodes.launch(new PlainAccounts.Digested()).open(0));
        }),
        rule("a later build keeps the digest", nodes ->
        {
            nodes.takeSnapshot(new PlainAccounts.Digested()).launch(new PlainAccounts())
                .stops("the state that was loaded from it has digest");
            assertEquals(ACCOUNTS, nodes.launch(new PlainAccounts.Digested()).open(0));
        }),
        rule("tables load only their own snapshots", nodes ->
        {
            nodes.takeSnapshot(new PlainAccounts.Digested()).launch(new TableAccounts())
                .stops("not written by a TableMachine");
            assertEquals(ACCOUNTS, nodes.launch(new PlainAccounts.Digested()).open(0));
        }),
        rule("a table with rows stays declared", nodes ->
        {
            nodes.takeSnapshot(new TableAccounts(1)).launch(new TableAccounts(0)).stops("declare table(1) again");
            nodes.launch(new TableAccounts(2)).stops("The field accounts had the values of table 1");
            assertEquals(ACCOUNTS, nodes.launch(new TableAccounts(1)).open(0));
        }));

    static final List<Named<ThrowingConsumer<ContractNodes>>> CALLS = List.of(
        rule("a command does not throw", nodes -> nodes.launch(new PlainAccounts()
        {
            @Override
            void afterCommand(final UnsafeBuffer command, final Reply reply)
            {
                throw new IllegalArgumentException();
            }
        }).stopsAtCommand("threw from onCommand")),
        rule("a reply has a limit", nodes -> nodes.launch(new PlainAccounts()
        {
            @Override
            void afterCommand(final UnsafeBuffer command, final Reply reply)
            {
                reply.buffer(Integer.MAX_VALUE);
            }
        }).stopsAtCommand("ukehi.max.reply.length")),
        rule("a reply stays within its buffer", nodes -> nodes.launch(new PlainAccounts()
        {
            @Override
            void afterCommand(final UnsafeBuffer command, final Reply reply)
            {
                reply.length(1);
            }
        }).stopsAtCommand("call Reply.buffer")),
        rule("a message has a limit", nodes -> nodes.launch(new PlainAccounts()
        {
            @Override
            void afterCommand(final UnsafeBuffer command, final Reply reply)
            {
                services.publish(1, new UnsafeBuffer(new byte[TOO_LONG]), 0, TOO_LONG);
            }
        }).stopsAtCommand("ukehi.max.reply.length")),
        rule("services stay on their thread", nodes -> nodes.launch(new PlainAccounts()
        {
            @Override
            void afterCommand(final UnsafeBuffer command, final Reply reply)
            {
                CompletableFuture.runAsync(() -> services.schedule(1, 0)).join();
            }
        }).stopsAtCommand("the engine's services change replicated state")),
        rule("services cannot be undone", nodes -> nodes.launch(new PlainAccounts()
        {
            @Override
            void afterCommand(final UnsafeBuffer command, final Reply reply)
            {
                services.schedule(1, Long.MAX_VALUE);
                throw new IllegalArgumentException();
            }

            @Override
            public boolean undoCallback()
            {
                return true;
            }
        }).stopsAtCommand("It cannot fail alone")),
        rule("a query uses no services", nodes -> nodes.launch(new PlainAccounts()
        {
            @Override
            void beforeQuery()
            {
                services.schedule(1, 0);
            }
        }).failsQuery("the engine's services change replicated state")),
        rule("the start uses no services", nodes -> nodes.launch(new PlainAccounts()
        {
            @Override
            public void onStart(final Services ofEngine)
            {
                ofEngine.schedule(1, 0);
            }
        }).stops("the engine's services change replicated state")),
        rule("background work uses no services", nodes -> nodes.launch(new PlainAccounts()
        {
            @Override
            public int doBackgroundWork(final long nowNs)
            {
                return services.cancel(1) ? 1 : 0;
            }
        }).stops("the engine's services change replicated state")),
        rule("a timer needs onTimer", nodes ->
        {
            nodes.launch(new PlainAccounts()
            {
                @Override
                void afterCommand(final UnsafeBuffer command, final Reply reply)
                {
                    services.schedule(1, 0);
                }
            }).node.submit(PlainAccounts.bytes(1));
            nodes.stops("has no timers");
        }));

    static final List<Named<ThrowingConsumer<ContractNodes>>> SIDE_EFFECTS = List.of(
        rule("a reply is filled within its call", nodes ->
        {
            final CompletableFuture<Reply> kept = new CompletableFuture<>();
            nodes.launch(new PlainAccounts()
            {
                @Override
                void afterCommand(final UnsafeBuffer command, final Reply reply)
                {
                    kept.complete(reply);
                    super.afterCommand(command, reply);
                }
            }).open(1);
            kept.join().put(new byte[1]);
            assertEquals(1, nodes.open(0));
            nodes.reports("used a Reply after its call");
        }),
        rule("a reply is not filled within a later call", nodes ->
        {
            nodes.launch(new PlainAccounts()
            {
                private Reply kept;

                @Override
                void afterCommand(final UnsafeBuffer command, final Reply reply)
                {
                    kept = null == kept ? reply : kept;
                    super.afterCommand(command, kept);
                }
            }).open(1);
            // Members check different calls, so the check must not change the answer.
            assertEquals(2, nodes.open(1));
            nodes.reports("used a Reply after its call");
        }),
        rule("a command is read-only", nodes ->
        {
            nodes.launch(new PlainAccounts()
            {
                @Override
                void afterCommand(final UnsafeBuffer command, final Reply reply)
                {
                    command.putLong(0, 1000);
                    super.afterCommand(command, reply);
                }
            });
            for (int count = 1; count <= 300; count++)
            {
                assertEquals(count, nodes.open(1));
            }
            assertEquals(300, nodes.reports("must not change its buffer").launch(new PlainAccounts()).open(0));
        }),
        rule("a query changes nothing", nodes ->
        {
            nodes.launch(new PlainAccounts.Digested()
            {
                @Override
                void beforeQuery()
                {
                    ids.add(0L);
                }
            });
            // A node checks no query while its last digest was slow, as it may be on a busy host.
            await(() ->
            {
                nodes.open(0);
                nodes.node.query(new byte[1]).join();
                return !nodes.first.errors().isEmpty();
            });
            nodes.reports("onQuery must not change the state");
        }),
        rule("the state depends on no configuration", nodes -> nodes.stopsThirdMember(id -> new PlainAccounts.Digested()
        {
            @Override
            void afterCommand(final UnsafeBuffer command, final Reply reply)
            {
                ids.add(3 == id ? 1L : 0L);
            }
        })),
        rule("background work changes nothing", nodes -> nodes.stopsThirdMember(id -> new PlainAccounts.Digested()
        {
            @Override
            public int doBackgroundWork(final long nowNs)
            {
                if (3 == id && ids.size() > 1)
                {
                    ids.set(0, 7L);
                }
                return NO_BACKGROUND_WORK;
            }
        })));

    static final List<Named<ThrowingConsumer<ContractNodes>>> VERSIONS = List.of(
        rule("a version is 0 or more", nodes ->
        {
            final StateMachine machine = new PlainAccounts()
            {
                @Override
                public int rulesVersion()
                {
                    return -1;
                }
            };
            assertNames("return 0 or more", assertThrows(RuntimeException.class, () -> nodes.launch(machine)));
        }),
        rule("the lowest version is a known one", nodes ->
        {
            final StateMachine machine = new PlainAccounts()
            {
                @Override
                public int lowestRulesVersion()
                {
                    return 1;
                }
            };
            assertNames("from 0 to rulesVersion()", assertThrows(RuntimeException.class, () -> nodes.launch(machine)));
        }),
        rule("a version never falls", nodes ->
        {
            nodes.launch(new PlainAccounts()
            {
                @Override
                public int rulesVersion()
                {
                    return 1;
                }
            }).open(1);
            nodes.launch(new PlainAccounts()).stops("knows only versions up to 0");
        }),
        rule("old logic stays while the log needs it", nodes ->
        {
            nodes.launch(new PlainAccounts()).open(1);
            nodes.launch(new PlainAccounts()
            {
                @Override
                public int rulesVersion()
                {
                    return 1;
                }

                @Override
                public int lowestRulesVersion()
                {
                    return 1;
                }
            }).stops("needs state machine version 0");
        }),
        rule("new logic needs a new version", nodes ->
        {
            final long index = nodes.launch(new PlainAccounts.Digested()).node
                .submit(PlainAccounts.bytes(1)).join().index();
            await(() -> nodes.node.counter(NodeCounters.Kind.CHECKED_INDEX) > index);
            nodes.launch(new PlainAccounts.Digested()
            {
                @Override
                void afterCommand(final UnsafeBuffer command, final Reply reply)
                {
                    ids.add(0L);
                }
            }).stops("the state machine's digest");
        }));

    static final List<Named<ThrowingConsumer<ContractNodes>>> TABLES = List.of(
        rule("a query changes no table", nodes ->
        {
            final TableAccounts machine = new TableAccounts();
            machine.inQuery = TableAccounts::open;
            nodes.launch(machine).failsQuery("only this member would make the change");
        }),
        rule("background work changes no table", nodes ->
        {
            final TableAccounts machine = new TableAccounts();
            machine.inBackground = TableAccounts::open;
            nodes.launch(machine).stops("only this member would make the change");
        }),
        rule("onRefused changes no table", nodes ->
        {
            final TableAccounts machine = new TableAccounts();
            machine.inCommand = self ->
            {
                throw new RefusedException("no");
            };
            machine.inRefusal = TableAccounts::open;
            nodes.launch(machine).stopsAtCommand("only this member would make the change");
        }),
        rule("tables stay on their thread", nodes ->
        {
            final TableAccounts machine = new TableAccounts();
            machine.inCommand = self -> CompletableFuture.runAsync(self::open).join();
            nodes.launch(machine).stopsAtCommand("only the thread that calls the state machine");
        }),
        rule("a table is declared before the start", nodes ->
        {
            final TableAccounts machine = new TableAccounts();
            machine.inCommand = self -> self.declare(2);
            nodes.launch(machine).stopsAtCommand("is declared after the start");
        }),
        rule("a walk ends with its callback", nodes ->
        {
            final TableAccounts machine = new TableAccounts();
            machine.inCommand = self -> self.accounts.first(self.cursor);
            machine.inQuery = self -> self.cursor.next();
            nodes.launch(machine).failsQuery("a walk ends with its callback");
        }),
        rule("a constructor puts no rows", nodes ->
        {
            final Throwable thrown = assertThrows(IllegalStateException.class, new TableAccounts()::open);
            assertNames("a constructor cannot use its tables: put the first rows with a command", thrown);
        }),
        rule("a table has a number of its own", nodes -> assertNames(
            "is declared twice", assertThrows(IllegalArgumentException.class, () -> new TableAccounts(1).declare(1)))),
        rule("a fill has a known version", nodes ->
        {
            final TableAccounts machine = new TableAccounts();
            machine.declare(2).fillFrom(machine.accounts, 1, (key, value) -> {});
            nodes.launch(machine).stops("would never begin");
        }),
        rule("a wrapper of tables uses no services", nodes ->
        {
            final TableAccounts machine = new TableAccounts();
            machine.inCommand = TableAccounts::publish;
            nodes.launch(new ForwardingStateMachine(machine)
            {
                private Services services;

                @Override
                public void onStart(final Services ofEngine)
                {
                    services = ofEngine;
                    super.onStart(ofEngine);
                }

                @Override
                public void onNewTerm(final CommandHeader header)
                {
                    services.publish(TableAccounts.TOPIC, new UnsafeBuffer(new byte[1]), 0, 1);
                    super.onNewTerm(header);
                }
            }).stopsAtCommand("must not use the services itself");
        }),
        rule("a wrapper passes on every call", nodes ->
        {
            final StateMachine forgetful = new TableAccounts()::onCommand;
            nodes.launch(forgetful).stopsAtCommand("a wrapper must pass on onStart");
        }));

    static final List<Named<ThrowingConsumer<ContractNodes>>> RELAUNCHES = List.of(
        rule("a launch gets a new machine", nodes ->
        {
            final StateMachine machine = new PlainAccounts.Digested();
            nodes.launch(machine).open(3);
            nodes.launch(machine).stops("would apply the log twice");
            assertEquals(3, nodes.launch(new PlainAccounts.Digested()).open(0));
        }),
        rule("a new wrapper gets a new machine", nodes ->
        {
            final StateMachine machine = new PlainAccounts.Digested();
            nodes.launch(new Wrapper(machine)).open(3);
            nodes.launch(new Wrapper(machine)).stops("would apply the log twice");
            assertEquals(3, nodes.launch(new PlainAccounts.Digested()).open(0));
        }),
        rule("a launch gets new tables", nodes ->
        {
            final StateMachine machine = new TableAccounts();
            nodes.launch(machine).open(3);
            nodes.launch(machine).stops("give each node a new one");
            assertEquals(3, nodes.launch(new TableAccounts()).open(0));
        }),
        rule("a launch gets a new store", nodes ->
        {
            final StateMachine store = new KvStateMachine();
            TestCluster.put(nodes.launch(store).node, "key", "value");
            nodes.launch(store).stops("give each node a new one");
            assertEquals("value", TestCluster.get(nodes.launch(new KvStateMachine()).node, "key"));
        }),
        rule("a launch gets a new bridge", nodes ->
        {
            final StateMachine bridge = new ServiceBridge(1, ScriptedService::new);
            nodes.launch(bridge).first.awaitLeader();
            nodes.launch(bridge).stops("give each node a new one");
        }),
        rule("a launch gets a new machine without a digest", nodes ->
        {
            final StateMachine machine = new PlainAccounts();
            nodes.launch(machine).open(3);
            nodes.launch(machine).reports("was started before");
        }),
        rule("a machine may reset itself", nodes ->
        {
            final StateMachine machine = new PlainAccounts.Digested()
            {
                @Override
                public void onStart(final Services ofEngine)
                {
                    ids.clear();
                }
            };
            nodes.launch(machine).open(3);
            nodes.launch(machine).isUnharmed(3);
        }),
        rule("a snapshot may reset a machine", nodes ->
        {
            final StateMachine machine = new PlainAccounts.Digested();
            nodes.takeSnapshot(machine).launch(machine).isUnharmed(ACCOUNTS);
        }));

    static final List<Named<ThrowingConsumer<ContractNodes>>> SHARING = List.of(
        rule("two nodes share no machine", nodes ->
        {
            final StateMachine machine = new PlainAccounts.Digested();
            assertEquals(1, nodes.launch(machine).open(1));
            assertNames("is in use by another node",
                assertThrows(ConfigurationException.class, () -> nodes.launchSecond(machine)));
            nodes.isUnharmed(1);
        }),
        rule("two wrappers share no machine", nodes ->
        {
            final StateMachine machine = new PlainAccounts.Digested();
            assertEquals(1, nodes.launch(new Wrapper(machine)).open(1));
            assertNames("is in use by another node",
                assertThrows(ConfigurationException.class, () -> nodes.launchSecond(new Wrapper(machine))));
            nodes.isUnharmed(1);
        }),
        rule("two nodes share no tables", nodes ->
        {
            final StateMachine machine = new TableAccounts();
            assertEquals(1, nodes.launch(machine).open(1));
            assertNames("is in use by another node",
                assertThrows(ConfigurationException.class, () -> nodes.launchSecond(machine)));
            nodes.isUnharmed(1);
        }),
        rule("two nodes share no machine without a digest", nodes ->
        {
            final StateMachine machine = new PlainAccounts();
            nodes.launchSecond(machine).submit(PlainAccounts.bytes(1)).join();
            nodes.launch(machine).reports("is in use by another node");
        }),
        rule("a refused start leaves the tables to their node", nodes ->
        {
            final StateMachine machine = new TableAccounts();
            nodes.launch(machine).open(1);
            final long capacity = machine.stateCapacity();
            assertStops("give each node a new one", nodes.launchSecond(hidden(machine)));
            nodes.second.close();
            nodes.isUnharmed(1);
            assertEquals(capacity, machine.stateCapacity());
        }),
        rule("a refused start leaves the store to its node", nodes ->
        {
            final StateMachine store = new KvStateMachine();
            TestCluster.put(nodes.launch(store).node, "key", "value");
            assertStops("give each node a new one", nodes.launchSecond(hidden(store)));
            nodes.second.close();
            assertEquals("value", TestCluster.get(nodes.node, "key"));
        }),
        rule("groups share no machine", nodes ->
        {
            final StateMachine machine = new TableAccounts();
            assertNames("is in use by another node", assertThrows(ConfigurationException.class,
                () -> UkehiGroups.launch(id -> nodes.second.context(1).groups(2).stateMachine(machine))));
            // The failed launch has given up its claim.
            assertDoesNotThrow(() -> nodes.launch(machine));
        }),
        rule("two nodes share no machine that is still empty", nodes ->
        {
            final StateMachine machine = new PlainAccounts.Digested();
            final UkehiNode other = nodes.launchSecond(machine);
            nodes.second.awaitLeader();
            nodes.launch(machine);
            await(() -> !nodes.first.errors().isEmpty());
            assertNames("is in use by another node", nodes.first.errors().getFirst());
            other.submit(PlainAccounts.bytes(1)).join();
            assertStops("is in use by another node", other);
            nodes.node.submit(PlainAccounts.bytes(0));
            nodes.stops("is in use by another node");
        }),
        rule("a proxy without state may be shared", nodes ->
            nodes.sharesSeven(hidden((header, in, offset, length, reply) -> reply.put(PlainAccounts.bytes(7))))),
        rule("a machine with a constant digest may be shared", nodes -> nodes.sharesSeven(new PlainAccounts()
        {
            @Override
            void afterCommand(final UnsafeBuffer command, final Reply reply)
            {
                reply.put(bytes(7));
            }

            @Override
            public long stateDigest()
            {
                return 1;
            }
        })),
        rule("a replay does not get the machine of a node", nodes ->
        {
            final StateMachine machine = new PlainAccounts.Digested();
            nodes.launchSecond(new PlainAccounts.Digested()).submit(PlainAccounts.bytes(5)).join();
            nodes.second.close();
            nodes.launch(machine).open(1);
            try (Replay replay = Replay.of(nodes.directory.resolve("second/node-1")))
            {
                assertNames("is in use", assertThrows(IllegalArgumentException.class, () -> replay.load(machine)));
            }
            nodes.isUnharmed(1);
        }),
        rule("a machine without state may be shared", nodes ->
        {
            final StateMachine seven = (header, in, offset, length, reply) -> reply.put(PlainAccounts.bytes(7));
            nodes.launchSecond(seven);
            nodes.launch(seven).isUnharmed(7);
            nodes.launch(new Wrapper(seven)).isUnharmed(7);
        }));

    static final List<Named<ThrowingConsumer<ContractNodes>>> BRIDGES = List.of(
        rule("the factory makes a new service", nodes ->
        {
            final ScriptedService bean = new ScriptedService();
            nodes.launch(new ServiceBridge(1, () -> bean)).node.submit(new byte[Long.BYTES]).join();
            nodes.launch(new ServiceBridge(1, () -> bean)).stops("Make a new service at each call");
        }),
        rule("appVersion never falls", nodes ->
        {
            nodes.launch(new ServiceBridge(1, ScriptedService::new, new Context().appVersion(2)))
                .node.submit(new byte[Long.BYTES]).join();
            nodes.launch(new ServiceBridge(1, ScriptedService::new, new Context().appVersion(1)))
                .stops("knows only versions up to 1");
        }),
        rule("a cluster runs one service", nodes -> assertNames("runs one service", assertThrows(
            IllegalArgumentException.class,
            () -> new ServiceBridge(1, ScriptedService::new, new Context().serviceId(1))))));

    private static final class Wrapper extends ForwardingStateMachine
    {
        Wrapper(final StateMachine machine)
        {
            super(machine);
        }
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @FieldSource({
        "TASKS", "LOADERS", "CALLS", "SIDE_EFFECTS", "VERSIONS", "TABLES", "RELAUNCHES", "SHARING", "BRIDGES"})
    void shouldDoNoHarmOrNameTheRuleWhenAStateMachineBreaksIt(
        final ThrowingConsumer<ContractNodes> row, @TempDir final Path directory) throws Throwable
    {
        try (ContractNodes nodes = new ContractNodes(directory))
        {
            row.accept(nodes);
        }
    }

    private static Named<ThrowingConsumer<ContractNodes>> rule(
        final String name, final ThrowingConsumer<ContractNodes> row)
    {
        return Named.of(name, row);
    }

    /** A wrapper into which the node cannot look. */
    private static StateMachine hidden(final StateMachine machine)
    {
        return (StateMachine)Proxy.newProxyInstance(
            StateMachine.class.getClassLoader(), new Class<?>[]{StateMachine.class}, (proxy, method, arguments) ->
            {
                try
                {
                    return method.invoke(machine, arguments);
                }
                catch (final InvocationTargetException ex)
                {
                    throw ex.getCause();
                }
            });
    }
}
