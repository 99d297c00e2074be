package io.balsa.redis.store;

import static io.balsa.redis.store.StoreSnapshotTest.written;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Identity;
import io.balsa.api.StateSnapshot;
import io.balsa.redis.store.UserChange.Kind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Users as replicated state. */
class UserTableTest {
    private static final int VERSION = Operation.versionOf(Operation.SET_USER);

    private final StoreDriver store = knowing(VERSION);

    private static StoreDriver knowing(int version) {
        StoreDriver driver = new StoreDriver(1024);
        driver.introduce(1, version, 1);
        return driver;
    }

    private static String change(StoreDriver on, String name, Kind kind, String operand) {
        return on.apply(Operation.SET_USER, name, 1, (byte) kind.code(), operand);
    }

    private static List<String> names(StoreDriver of) {
        return of.store.users().all().stream().map(User::name).toList();
    }

    @Test
    void theCodesOfChangesNeverChange() {
        assertThat(Arrays.stream(Kind.values()).map(kind -> kind.code() + " " + kind))
                .containsExactly(
                        "1 ENABLE",
                        "2 DISABLE",
                        "3 ACCEPT_ANY_PASSWORD",
                        "4 CLEAR_PASSWORDS",
                        "5 ADD_PASSWORD",
                        "6 REMOVE_PASSWORD",
                        "7 ALLOW",
                        "8 DENY",
                        "9 CLEAR_KEYS",
                        "10 READ_KEYS",
                        "11 WRITE_KEYS",
                        "12 CLEAR_CHANNELS",
                        "13 ADD_CHANNELS");
    }

    @Test
    void nothingChangesUntilEveryMemberKnowsUsers() {
        StoreDriver mixed = new StoreDriver(1024);
        mixed.introduce(1, VERSION, 1, 2);
        mixed.introduce(2, VERSION - 1, 1, 2);
        assertThat(change(mixed, "u", Kind.ENABLE, "")).isEqualTo("malformed");
        assertThat(mixed.store.users()).isSameAs(Users.INITIAL);
        mixed.introduce(2, VERSION, 1, 2);
        assertThat(change(mixed, "u", Kind.ENABLE, "")).isEqualTo("OK");
    }

    @Test
    void aMalformedRequestChangesNothing() {
        assertThat(store.apply(Operation.SET_USER, "u", 2, (byte) 1, "", (byte) 99, ""))
                .isEqualTo("malformed");
        assertThat(store.apply(Operation.SET_USER, "u", Integer.MAX_VALUE)).isEqualTo("malformed");
        assertThat(store.apply(Operation.DELETE_USERS, 2, "u")).isEqualTo("malformed");
        assertThat(store.query(Operation.SET_USER, "u", 0)).isEqualTo("malformed");
        assertThat(store.store.users()).isSameAs(Users.INITIAL);
    }

    @Test
    void theDefaultUserCannotBeDeletedAndFlushingKeepsUsers() {
        change(store, "a", Kind.ENABLE, "");
        change(store, "b", Kind.ENABLE, "");
        assertThat(store.apply(Operation.DELETE_USERS, 3, "default", "a", "a")).isEqualTo("(1)");
        store.apply(Operation.CLEAR);
        assertThat(names(store)).containsExactly("b", "default");
    }

    @Test
    void aSnapshotHoldsTheUsersOfItsMoment() throws IOException {
        for (Kind kind : Kind.values()) {
            change(store, "user" + kind.code(), kind, "\u00ff" + kind);
            change(store, "all", kind, "x" + kind);
        }
        change(store, "default", Kind.DISABLE, "");
        List<User> users = List.copyOf(store.store.users().all());
        long hash = store.store.stateHash();
        StateSnapshot snapshot = store.store.snapshot();
        store.apply(Operation.DELETE_USERS, 1, "all");
        assertThat(store.store.stateHash()).isNotEqualTo(hash);

        StoreDriver other = knowing(VERSION);
        change(other, "gone", Kind.ENABLE, "");
        other.store.restore(new ByteArrayInputStream(written(snapshot))).run();
        assertThat(other.store.users().all()).containsExactlyElementsOf(users);
        assertThat(other.store.stateHash()).isEqualTo(hash);
        assertThat(other.store.keyspace().stateHash()).isEqualTo(hash);
    }

    @Test
    void withoutUsersSnapshotAndHashAreThoseOfTheVersionBefore() throws IOException {
        StoreDriver older = knowing(VERSION - 1);
        for (StoreDriver driver : List.of(store, older)) {
            driver.set("k", "v");
            change(driver, "u", Kind.ENABLE, "");
        }
        assertThat(written(store.store.snapshot())[3]).as("format").isEqualTo((byte) 4);
        for (StoreDriver driver : List.of(store, older)) {
            driver.apply(Operation.DELETE_USERS, 1, "u");
        }
        assertThat(store.store.stateHash()).isEqualTo(older.store.stateHash());

        byte[] state = written(store.store.snapshot());
        // The roster: the version in force, and that of the one node.
        state[15]--;
        state[27]--;
        assertThat(state).isEqualTo(written(older.store.snapshot()));
    }

    @Test
    void aTransactionThatIsTakenBackChangesNoUser() {
        store.set("long", "x".repeat(500));
        List<byte[]> requests = new ArrayList<>();
        store.gathered = requests;
        change(store, "u", Kind.ENABLE, "");
        store.apply(Operation.GET, "long");
        store.gathered = null;

        assertThat(executeWhole(100, requests)).isEqualTo("too many");
        assertThat(names(store)).containsExactly("default");
        executeWhole(1000, requests);
        assertThat(names(store)).containsExactly("default", "u");
    }

    @Test
    void aWriterChangesNeitherUsersNorSettingsNotEvenInATransaction() {
        store.caller = new Identity("app", Identity.Role.WRITE);
        assertThat(change(store, "u", Kind.ENABLE, "")).isEqualTo("not permitted");
        for (byte operation :
                new byte[] {Operation.DELETE_USERS, Operation.INTRODUCE, Operation.ROOM, Operation.NOTIFY}) {
            assertThat(store.apply(operation)).isEqualTo("not permitted");
        }
        List<byte[]> requests = new ArrayList<>();
        store.gathered = requests;
        change(store, "u", Kind.ENABLE, "");
        store.set("k", "v");
        store.gathered = null;
        assertThat(executeWhole(1000, requests)).isEqualTo("{not permitted, OK}");
        assertThat(store.store.users()).isSameAs(Users.INITIAL);

        store.caller = new Identity("member-2", Identity.Role.OPERATE);
        assertThat(change(store, "u", Kind.ENABLE, "")).isEqualTo("OK");
    }

    private String executeWhole(int longestAnswer, List<byte[]> requests) {
        RequestEncoder request =
                store.begin(Operation.EXECUTE_WHOLE).putLong(Long.MAX_VALUE).putVarint(longestAnswer);
        request.putVarint(0).putVarint(requests.size());
        requests.forEach(request::putBlob);
        return store.apply();
    }
}
