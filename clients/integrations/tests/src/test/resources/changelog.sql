--liquibase formatted sql

--changeset services:1
CREATE TABLE account (id INT PRIMARY KEY, balance INT NOT NULL);
