package io.balsa.simulator.plan;

import io.balsa.simulator.Node;
import io.balsa.simulator.Range;
import io.balsa.simulator.Storage;
import io.balsa.simulator.machine.DiskFaults.Operation;
import io.balsa.simulator.machine.SimEventFiles;
import java.time.Duration;

/** What is wrong with a node's disk. */
public sealed interface DiskAction extends Action {
    /** One operation of a kind fails, after so many that succeed. */
    record FailOnce(int node, Operation operation, int after) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> victim.storage().failAfter(operation, after));
        }
    }

    /** Some operations of a kind fail. */
    record FailOften(int node, Operation operation, int percent) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> victim.storage().failOften(operation, percent / 100.0));
        }
    }

    /** Nothing ends for a while. */
    record Stall(int node, long ms) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> victim.storage().stall(Duration.ofMillis(ms)));
        }
    }

    /** Each sync takes so long. Node 0 is the leader. */
    record SlowSync(int node, long minUs, long maxUs) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            Range delay = new Range(minUs * Stage.US, maxUs * Stage.US);
            return stage.ifThere(node, victim -> victim.storage().syncDelay(delay));
        }
    }

    /** Each sync also takes the time that its bytes need at that rate. */
    record NarrowDisk(int node, long bytesPerSecond) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> victim.storage().bandwidth(bytesPerSecond));
        }
    }

    /** Each cold read and each deletion takes so long; they overtake each other. */
    record SlowRead(int node, long minUs, long maxUs) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            Range delay = new Range(minUs * Stage.US, maxUs * Stage.US);
            return stage.ifThere(node, victim -> victim.storage().readDelay(delay));
        }
    }

    /** The disk becomes full, and the journal's reserve holds that many bytes of commands. Node 0 is the leader. */
    record RunOutOfSpace(int node, long reserveBytes) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> victim.storage().runOutOfSpace(reserveBytes));
        }
    }

    /** A full disk has room again. */
    record FreeSpace(int node) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> victim.storage().freeSpace());
        }

        @Override
        public boolean repairs() {
            return true;
        }
    }

    /** There is no room for another write, not even in the reserve. */
    record Fill(int node) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> victim.storage().fill());
        }
    }

    /** One bit of what was written changes. The node repairs that when it finds it. */
    record Corrupt(int node) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> victim.storage().corrupt());
        }
    }

    /** The file of one segment is deleted. */
    record DeleteSegment(int node) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> victim.storage().deleteSegment());
        }
    }

    /** A sector that the next sync covers does not reach the disk, although the sync succeeds: seen after the next power cut. */
    record LoseSector(int node) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> victim.storage().loseSector());
        }
    }

    /** A sector that the next sync writes lands also where another one lies. */
    record MisdirectSector(int node) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> victim.storage().misdirectSector());
        }
    }

    /** A snapshot is taken now. */
    record TakeSnapshot(int node) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifUp(node, Node::takeSnapshot);
        }
    }

    /** One bit of the newest snapshot changes, if the node can begin from the one before. */
    record DamageSnapshot(int node) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.damageSnapshot(node);
        }
    }

    /** The file of the newest snapshot is deleted under the running node, if that can begin from the one before. */
    record DeleteSnapshot(int node) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.deleteSnapshot(node);
        }
    }

    /** All snapshots of a node are lost. It takes a new one if it notices in time, and else needs another member's. */
    record LoseSnapshots(int node, How how) implements DiskAction {
        /** What happens to the files. */
        public enum How {
            DAMAGED,
            DELETED
        }

        @Override
        public boolean perform(Stage stage) {
            Node victim = stage.find(node);
            if (victim == null || victim.snapshots().isEmpty() || victim.isUp() && Stage.isInstalling(victim)) {
                return false;
            }
            return how == How.DAMAGED
                    ? victim.storage().damageAllSnapshots()
                    : victim.storage().deleteAllSnapshots();
        }
    }

    /** Files of the feed's events are damaged or deleted. */
    record HarmEvents(int node, SimEventFiles.Harm how) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.find(node) instanceof Node victim
                    && victim.storage().eventFiles().harm(how);
        }
    }

    /** The node reads all that it has stored, and repairs what is damaged. */
    record Scrub(int node) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifUp(node, Node::scrub);
        }
    }

    /** Everything works again; what is damaged stays so. */
    record Repair(int node) implements DiskAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.ifThere(node, victim -> {
                Storage storage = victim.storage();
                storage.heal();
                storage.syncDelay(stage.usual().sync());
                storage.readDelay(stage.usual().read());
            });
        }

        @Override
        public boolean repairs() {
            return true;
        }
    }
}
