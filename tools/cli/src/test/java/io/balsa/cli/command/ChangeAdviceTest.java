package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangeAdviceTest {
    @Test
    void namesTheLineThatDeniesARemovedMember() {
        Member kept = new Member(1, "127.0.0.1:7001", 0);
        Member removed = new Member(2, "127.0.0.1:7002", 0);

        assertThat(ChangeAdvice.denial(Membership.of(List.of(kept, removed)), Membership.of(List.of(kept))))
                .endsWith("every member and client:\n  balsa.security.denied += member-2\n");
    }
}
