"""Maps the tests' tables for SQLAlchemy."""

from sqlalchemy import JSON, Boolean, Column, ForeignKey, Integer, String, orm
from sqlalchemy.ext.mutable import MutableList

Shop = orm.declarative_base()


class Account(orm.declarative_base()):
    __tablename__ = "python_account"
    id = Column(Integer, primary_key=True)
    balance = Column(Integer)


class Report(orm.declarative_base()):
    __tablename__ = "python_no_such_table"
    id = Column(Integer, primary_key=True)
    total = Column(Integer)


class Order(Shop):
    __tablename__ = "python_order"
    id = Column(Integer, primary_key=True)
    billed = Column(Integer, default=0)
    notes = orm.deferred(Column(MutableList.as_mutable(JSON), default=list))
    items = orm.relationship("Item", back_populates="order", cascade="all, delete-orphan")
    tags = orm.relationship("Tag", cascade="all, delete-orphan")


class Item(Shop):
    __tablename__ = "python_item"
    id = Column(Integer, primary_key=True)
    order_id = Column(ForeignKey(Order.id))
    price = Column(Integer)
    cancelled = Column(Boolean, default=False)
    order = orm.relationship(Order, back_populates="items")


class Tag(Shop):
    __tablename__ = "python_tag"
    order_id = Column(ForeignKey(Order.id), primary_key=True)
    name = Column(String(20), primary_key=True)
