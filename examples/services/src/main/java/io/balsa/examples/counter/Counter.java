package io.balsa.examples.counter;

import io.balsa.api.Command;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedStateMachine;

final class Counter extends TypedStateMachine<Counter.Add, Counter.Get, Long, Long> {
    static final Protocol<Add, Get, Long> PROTOCOL = Protocol.binary(Add.class, Get.class, Long.class);

    record Add(long amount) {}

    record Get() {}

    Counter() {
        super(PROTOCOL, Long.class, 0L); // the type and the initial value of the state
    }

    @Override
    protected Long apply(Add add, Command entry) {
        return state += add.amount();
    }

    @Override
    protected Long query(Get get) {
        return state;
    }
}
