package io.balsa.simulator;

import io.balsa.api.Effects;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The newest release that has taken a snapshot while it was in force. Earlier releases need not be able to restore those. */
final class SnapshotReleases {
    /** In the order in which nodes first started with them. */
    private final List<String> schemas = new ArrayList<>();

    private int newestSchema = -1;
    private int newestVersion;

    void onStart(Node node) {
        if (!schemas.contains(node.declaredSchema())) {
            schemas.add(node.declaredSchema());
        }
    }

    void onSnapshot(Node writer, Effects effects) {
        newestVersion = Math.max(newestVersion, effects.versionInForce());
        if (writer.declaredSchema().equals(effects.schemaInForce())) {
            newestSchema = Math.max(newestSchema, schemas.indexOf(writer.declaredSchema()));
        }
    }

    boolean isBehind(Node node) {
        return node.declaredVersion() < newestVersion || schemas.indexOf(node.declaredSchema()) < newestSchema;
    }

    /** The schema of the release before that of a node; null for none. */
    @Nullable
    String schemaBefore(Node node) {
        int position = schemas.indexOf(node.declaredSchema());
        return position < 1 || schemas.get(position - 1).isEmpty() ? null : schemas.get(position - 1);
    }
}
