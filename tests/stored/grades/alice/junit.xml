<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="raftlab: alice" tests="1" skipped="0" failures="0" errors="0" time="0.000">
    <testsuite name="2A" tests="1" skipped="0" errors="0" failures="0" time="0.000">
        <properties>
            <property name="submission" value="alice"/>
            <property name="state" value="graded"/>
            <property name="score" value="5"/>
            <property name="max-score" value="5"/>
            <property name="seed" value="0x0000000000005eed"/>
            <property name="digest" value="e31eb76ccf02ffcb"/>
            <property name="raftlab" value="0.1.0"/>
        </properties>
        <testcase name="initial-election" classname="raftlab.2A" time="0.000">
            <properties>
                <property name="course-name" value="TestInitialElection2A"/>
                <property name="played" value="2"/>
                <property name="passed" value="2"/>
                <property name="failed" value="0"/>
                <property name="checks-met" value="2"/>
                <property name="virtual-seconds" value="6.032000"/>
                <property name="rpcs" value="110"/>
                <property name="bytes" value="1484"/>
                <property name="planned" value="2"/>
                <property name="failure-rate-upper-95" value="0.776393202"/>
                <property name="score" value="5"/>
                <property name="max-score" value="5"/>
                <property name="credit" value="all"/>
                <property name="state" value="complete"/>
                <property name="visibility" value="visible"/>
                <property name="seeds" value="public"/>
            </properties>
        </testcase>
    </testsuite>
</testsuites>
